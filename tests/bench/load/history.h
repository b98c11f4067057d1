// SPDX-License-Identifier: MPL-2.0
// What a server's history costs, and how fast it answers.
#pragma once

namespace bench {

// Updates of jobs, without and with log_retention.
void writes_with_history();
// The state 1,000,000 entries ago, the history of a job, and the disk that they take.
void history_of_a_million();
// The same among 10,000,000 entries. Takes half an hour, and 20 GB of disk.
void history_of_ten_million();

}  // namespace bench
