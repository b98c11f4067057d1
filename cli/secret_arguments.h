// SPDX-License-Identifier: MPL-2.0
// Hides secrets in this process's command line, which every user of the host can read with `ps`.
#pragma once

namespace cli {

// Overwrites join tickets and the values of flags such as -consul-token and -encrypt. Call it after the
// arguments were copied.
void hide_secret_arguments(int argc, char** argv);

}  // namespace cli
