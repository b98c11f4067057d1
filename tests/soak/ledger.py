# SPDX-License-Identifier: MPL-2.0
"""Judges a soak: which missing writes nothing has named, and which outages had no alert."""
import dataclasses
import itertools
import math

# A node counts as down after up to a minute here, and an alert is held for half a minute.
ALERT_SECONDS = 120


@dataclasses.dataclass(frozen=True)
class Span:
    begin: float
    end: float = math.inf

    def overlaps(self, other: 'Span') -> bool:
        return self.begin <= other.end and other.begin <= self.end


@dataclasses.dataclass
class Ledger:
    """Of one application."""
    writes: dict[str, Span] = dataclasses.field(default_factory=dict)  # from the request to its acknowledgement
    answers: list[float] = dataclasses.field(default_factory=list)
    failed: int = 0
    named: set[tuple[str, str]] = dataclasses.field(default_factory=set)  # store and text, like `lost`
    lost: set[tuple[str, str]] = dataclasses.field(default_factory=set)

    def audit(self, store: str, kept: set[str], read_at: float, losses: list[Span]) -> list[str]:
        """Returns the writes that are newly missing, and that none of the named losses covers."""
        missing = {text: span for text, span in list(self.writes.items())
                   if span.end < read_at and text not in kept and (store, text) not in self.named and (store, text) not in self.lost}
        for text, span in missing.items():
            (self.named if any(span.overlaps(loss) for loss in losses) else self.lost).add((store, text))
        return [text for text in missing if (store, text) in self.lost]

    def gaps(self, now: float) -> list[Span]:
        return [Span(*pair) for pair in itertools.pairwise([*self.answers, now])]

    def long_outages(self, now: float) -> list[Span]:
        return [gap for gap in self.gaps(now) if gap.end - gap.begin > ALERT_SECONDS]


def unannounced(outages: list[Span], alerts: list[Span]) -> list[Span]:
    """An alert must be open in the first minutes of an outage."""
    return [one for one in outages if not any(alert.overlaps(Span(one.begin, one.begin + ALERT_SECONDS)) for alert in alerts)]
