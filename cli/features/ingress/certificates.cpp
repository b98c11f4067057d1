// SPDX-License-Identifier: MPL-2.0
// `ingress cert add`, `remove` and `retry`.
#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/features/ingress/requests.h"

namespace cli {
namespace {

std::string certificate_path(const Call& call) { return "/v1/ingress/certificate/" + path_id(call.word(0)); }

core::Result<int> add_own_certificate(Call& call) {
  core::model::Items body;
  TRY(body["Chain"], read_file(call.word(0)));
  TRY(body["Key"], read_file(call.word(1)));
  TRY(call.put("Error adding the certificate", "/v1/ingress/certificates", core::to_json(body)));
  call.say("The certificate is stored. The proxies serve it for all its names.");
  return 0;
}

core::Result<int> remove_served_certificate(Call& call) {
  if (auto reply = call.api.remove(certificate_path(call)); !reply.ok())
    return core::within("Error removing the certificate", std::move(reply).error());
  call.say("The certificate and its key are removed.");
  return 0;
}

core::Result<int> retry_certificate(Call& call) {
  TRY(call.put("Error ordering the certificate", certificate_path(call) + "/retry", ""));
  call.say("The certificate is ordered. Follow it with: nomad ingress status");
  return 0;
}

}  // namespace

Commands ingress_certificate_commands() {
  return {
      {{"ingress cert add",
        "Gives the proxies a certificate of your own",
        {"chain", "key"},
        {},
        "Stores a certificate and its key, encrypted. Both files are in PEM format; the first has the "
        "certificate, and then those of intermediate CAs. The certificate is named after its first DNS name, "
        "and replaces an earlier one of that name. No certificate is ordered for the hosts that it covers."},
       add_own_certificate},
      {{"ingress cert remove",
        "Removes a certificate",
        {"name"},
        {},
        "Removes your own certificate of that name, or else the one that was ordered for that host. A host "
        "that still needs a certificate gets a new one from the CA."},
       remove_served_certificate},
      {{"ingress cert retry",
        "Repeats a failed order now",
        {"host"},
        {},
        "Orders the host's certificate without waiting for the end of the pause after a failure. It is "
        "refused while the CA's limit on failures would be reached."},
       retry_certificate}};
}

}  // namespace cli
