# SPDX-License-Identifier: MPL-2.0
# changes.awk baseline table: how the figures moved. A change counts only when their ranges are apart.
BEGIN { FS = "\t"; printf "%-70s %12s %12s %8s\n", "", "baseline", "now", "change" }
NR == FNR { was[$1] = $3; low[$1] = $4; high[$1] = $5; next }
!($1 in was) { printf "%-70s %12s %12.2f %8s\n", $1, "-", $3, "new"; next }
{
  apart = $4 > high[$1] || $5 < low[$1]
  change = was[$1] != 0 ? sprintf("%+.1f %%", ($3 - was[$1]) / was[$1] * 100) : "-"
  printf "%-70s %12.2f %12.2f %8s%s\n", $1, was[$1], $3, change, apart ? "" : "  (noise)"
}
