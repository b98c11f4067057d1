// SPDX-License-Identifier: MPL-2.0
#include <unistd.h>

#include <algorithm>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/base/limits.h"
#include "net/tls/certificates.h"
#include "net/uv/address.h"

namespace cli {
namespace {

using core::Error;

bool taken(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

core::Result<int> days(const Call& call, std::int64_t otherwise) {
  const auto given = call.number("days", otherwise);
  if (given > 0 && given <= core::limits::kCertificateDaysMax) return static_cast<int>(given);
  return call.misused("-days must be from 1 to " + std::to_string(core::limits::kCertificateDaysMax));
}

std::string text_or(const Call& call, std::string_view flag, std::string_view otherwise) {
  return call.has(flag) ? call.text(flag) : std::string(otherwise);
}

core::Status save(const Call& call, const net::tls::Certificate& made, const std::string& base,
                  const std::string& what) {
  TRY(create_file(base + ".pem", made.certificate, what, 0644));
  call.out("==> " + what + " saved to: " + base + ".pem");
  TRY(create_file(base + "-key.pem", made.key, what + " key", 0600));
  call.out("==> " + what + " key saved to: " + base + "-key.pem");
  return core::ok_status();
}

core::Result<int> create_authority(Call& call) {
  const auto domain = text_or(call, "domain", "nomad");
  const bool constrained = call.has("name-constraint");
  if (!constrained && (domain != "nomad" || call.has("additional-domain")))
    return call.misused("-domain and -additional-domain need -name-constraint");
  const auto base = domain + "-agent-ca";
  for (const auto& path : {base + ".pem", base + "-key.pem"})
    if (taken(path)) return Error{core::Errc::conflict, "CA file '" + path + "' already exists"};
  net::tls::AuthorityPlan plan{.name = call.text("common-name")};
  TRY(plan.days, days(call, 1825));
  for (const auto& [part, flag] : {std::pair{"C", "country"},
                                   {"postalCode", "postal-code"},
                                   {"ST", "province"},
                                   {"L", "locality"},
                                   {"street", "street-address"},
                                   {"O", "organization"},
                                   {"OU", "organizational-unit"}})
    plan.subject.emplace_back(part, call.text(flag));
  if (constrained) {
    plan.domains = {domain, "localhost"};
    if (domain != "nomad") plan.domains.emplace_back("nomad");
    for (const auto& more : call.all("additional-domain")) plan.domains.push_back(more);
  }
  TRY(const auto made, net::tls::make_authority(plan));
  TRY(save(call, made, base, "CA certificate"));
  return 0;
}

// The first name that is free: global-server-nomad, global-server-nomad-1, ...
std::string free_base(const std::string& base) {
  auto out = base;
  for (int i = 1; taken(out + ".pem") || taken(out + "-key.pem"); ++i) out = base + "-" + std::to_string(i);
  return out;
}

core::Result<int> create_certificate(Call& call) {
  std::string role;
  for (const auto one : {"server", "client", "cli"}) {
    if (!call.has(one)) continue;
    if (!role.empty()) return call.misused("Only one of -server, -client and -cli can be given");
    role = one;
  }
  if (role.empty()) return call.misused("Please provide either -server, -client, or -cli");
  const auto region = text_or(call, "region", "global"), domain = text_or(call, "domain", "nomad");
  const auto ca_file = text_or(call, "ca", domain + "-agent-ca.pem"),
             key_file = text_or(call, "key", domain + "-agent-ca-key.pem");
  net::tls::CertificatePlan plan{
      .name = role + "." + region + "." + domain, .names = {}, .serves = role != "cli"};
  TRY(plan.days, days(call, 365));
  plan.names = {plan.name, "localhost"};
  for (const auto& more : call.all("additional-dnsname")) plan.names.push_back(more);
  plan.addresses = call.all("additional-ipaddress");
  if (!std::all_of(plan.addresses.begin(), plan.addresses.end(), net::uv::is_ip))
    return call.misused("-additional-ipaddress must be an IP address, as in 10.0.0.7");
  if (plan.serves) plan.addresses.insert(plan.addresses.begin(), "127.0.0.1");
  TRY(auto ca, read_file(ca_file));
  TRY(auto ca_key, read_file(key_file));
  call.out("==> Using CA file " + ca_file + " and CA key " + key_file);
  TRY(const auto made, net::tls::make_certificate(plan, {std::move(ca), std::move(ca_key)}));
  const auto what = role == "server" ? "Server" : role == "client" ? "Client" : "Cli";
  TRY(save(call, made, free_base(region + "-" + role + "-" + domain), what + std::string(" Certificate")));
  return 0;
}

core::Result<int> show_certificate(Call& call) {
  TRY(const auto pem, read_file(call.word(0)));
  const auto facts = net::tls::read_certificate(pem);
  if (!facts.ok()) return core::within(call.word(0), facts.error());
  const auto list = [](const std::vector<std::string>& words) {
    std::string out;
    for (const auto& word : words) out += (out.empty() ? "" : ", ") + word;
    return out.empty() ? "<none>" : out;
  };
  call.out(call.key_values({{"Serial Number", facts->serial_number},
                            {"Issuer CN", facts->issuer},
                            {"Common Name", facts->subject},
                            {"Expiry Date", facts->expires},
                            {"DNS Names", list(facts->names)},
                            {"IP Addresses", list(facts->addresses)}}));
  return 0;
}

Command info(std::string_view name, std::string_view synopsis) {
  return {{name, synopsis, {"file"}, {}, {}, {}, {}, Asks::no_agent}, show_certificate};
}

}  // namespace

Commands tls_commands() {
  return {
      {{"tls ca create",
        "Creates a certificate authority (CA)",
        {},
        {option("common-name", "name", "The CA's common name. Default: \"Nomad Agent CA\" and a number."),
         number("days", "Days until the certificate expires. Default: 1825."),
         flag("name-constraint", "Restrict the CA to names in -domain, localhost and \"nomad\"."),
         option("domain", "name",
                "The domain for -name-constraint. Default: \"nomad\". The files are named after it."),
         option("additional-domain", "name", "An additional domain for -name-constraint; may be repeated."),
         option("country", "text", "The country in the CA's subject, as a two-letter code."),
         option("province", "text", "The province or state in the CA's subject."),
         option("locality", "text", "The city in the CA's subject."),
         option("postal-code", "text", "The postal code in the CA's subject."),
         option("street-address", "text", "The street address in the CA's subject."),
         option("organization", "text", "The organization in the CA's subject."),
         option("organizational-unit", "text", "The organizational unit in the CA's subject.")},
        "Creates a certificate authority (CA) in nomad-agent-ca.pem and nomad-agent-ca-key.pem. Every agent "
        "and user needs the certificate. "
        "The key signs certificates: keep it secret. Existing files are not overwritten.",
        {},
        {},
        Asks::no_agent},
       create_authority},
      info("tls ca info", "Shows a CA certificate"),
      {{"tls cert create",
        "Creates a certificate for an agent or a user",
        {},
        {flag("server", "Create a certificate for a server."),
         flag("client", "Create a certificate for a client."),
         flag("cli", "Create a certificate for a user of the commands and the API."),
         option("region", "name", "The agent's region. Default: \"global\"."),
         option("domain", "name", "The domain of the certificate's names. Default: \"nomad\"."),
         option("additional-dnsname", "name", "An additional DNS name; may be repeated."),
         option("additional-ipaddress", "ip", "An additional IP address; may be repeated."),
         number("days", "Days until the certificate expires. Default: 365."),
         option("ca", "file",
                "The CA certificate that signs the new certificate. Default: <domain>-agent-ca.pem."),
         option("key", "file", "The CA's private key. Default: <domain>-agent-ca-key.pem.")},
        "Creates a certificate and its private key, signed by the CA. For example, -server writes "
        "global-server-nomad.pem and global-server-nomad-key.pem, for the names "
        "server.global.nomad and localhost, and 127.0.0.1.",
        {},
        {},
        Asks::no_agent},
       create_certificate},
      info("tls cert info", "Shows a certificate")};
}

}  // namespace cli
