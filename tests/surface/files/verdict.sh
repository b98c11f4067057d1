# SPDX-License-Identifier: MPL-2.0
exit $NOMAD_META_code
