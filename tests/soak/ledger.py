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

    def contains(self, moment: float) -> bool:
        return self.begin <= moment <= self.end


@dataclasses.dataclass
class Ledger:
    """Of one application."""
    writes: dict[str, Span] = dataclasses.field(default_factory=dict)  # from the request to its acknowledgement
    answers: list[float] = dataclasses.field(default_factory=list)
    failed: int = 0
    named: set[tuple[str, str]] = dataclasses.field(default_factory=set)  # store and text, like `lost`
    lost: set[tuple[str, str]] = dataclasses.field(default_factory=set)
    unsaved: set[tuple[str, str]] = dataclasses.field(default_factory=set)  # by the application, on a full disk
    audited: dict[str, float] = dataclasses.field(default_factory=dict)  # when each store was last read

    def audit(self, store: str, kept: set[str], read_at: float, losses: list[Span], full_disks: list[Span]) -> list[str]:
        """Returns the writes that are newly missing, and that nothing since the last audit explains."""
        since, self.audited[store] = self.audited.get(store, -math.inf), read_at
        losses = [one for one in losses if one.end > since]
        # A copy that was taken from a full disk lacks what the application has saved later.
        full_disks = [one for one in full_disks if one.end > since or any(one.contains(loss.begin) for loss in losses)]
        judged = self.named | self.unsaved | self.lost
        missing = {text: span for text, span in list(self.writes.items()) if span.end < read_at and text not in kept and (store, text) not in judged}
        for text, span in missing.items():
            verdict = self.named if any(map(span.overlaps, losses)) else self.unsaved if any(map(span.overlaps, full_disks)) else self.lost
            verdict.add((store, text))
        return [text for text in missing if (store, text) in self.lost]

    def gaps(self, now: float) -> list[Span]:
        return [Span(*pair) for pair in itertools.pairwise([*self.answers, now])]

    def long_outages(self, now: float) -> list[Span]:
        return [gap for gap in self.gaps(now) if gap.end - gap.begin > ALERT_SECONDS]


def unannounced(outages: list[Span], alerts: list[Span]) -> list[Span]:
    """An alert must be open when the outage has become a long one. One that is left from an earlier fault has ended by then."""
    return [one for one in outages if not any(alert.contains(one.begin + ALERT_SECONDS) for alert in alerts)]
