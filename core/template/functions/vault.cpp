// SPDX-License-Identifier: MPL-2.0
// Secrets and certificates from Vault. While the answer is not known, `secret` and `pkiCert` return no value
// at all, whose fields are no value either, so `(secret "path").Data` needs no `with` around it.
#include "core/base/text/ascii.h"
#include "core/template/functions/function.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

std::string without_slashes(const std::string& path) {
  const auto begin = std::min(path.find_first_not_of('/'), path.size());
  return path.substr(begin, path.find_last_not_of('/') + 1 - begin);
}

// With arguments after the path it is a write, even if all of them are empty.
Result<Need> secret_need(Args args) {
  Need need{.source = Need::Source::secret,
            .path = without_slashes(std::string(ascii::trim(text_at(args, 0))))};
  for (const auto& arg : args.subspan(1)) {
    const std::string_view pair = *plain_text(arg);
    const auto sign = pair.find('=');
    if (pair.empty())
      need.data.emplace_back();
    else if (sign == pair.npos)
      return invalid("not k=v pair " + quoted_as_go(pair) +
                     ": arguments after the secret's path must be key=value");
    else
      need.data.push_back(std::string(ascii::trim(pair.substr(0, sign))) + "=" +
                          std::string(ascii::trim(pair.substr(sign + 1))));
  }
  return need;
}

Result<Value> secret(Args args, Context& context) {
  if (args.empty()) return Value();
  TRY(const auto need, secret_need(args));
  const auto* value = context.ask(need, true);
  return value == nullptr ? Value() : *value;
}

Result<Value> secrets(Args args, Context& context) {
  if (text_at(args, 0).empty()) return texts({});
  const auto* value =
      context.ask({.source = Need::Source::secrets, .path = without_slashes(text_at(args, 0))}, true);
  return value == nullptr ? texts({}) : *value;
}

// Vault leaves out the newline that ends a PEM block.
std::string pem_of(const Value* block) {
  const auto* text = block == nullptr ? nullptr : block->text();
  return text == nullptr || text->empty() ? "" : std::string(ascii::trim(*text)) + "\n";
}

Result<Value> pki_cert(Args args, Context& context) {
  if (args.empty()) return Value();
  TRY(auto need, secret_need(args));
  if (need.data.empty()) need.data.emplace_back();
  const auto* issued = context.ask(need, true);
  const auto* data = issued == nullptr ? nullptr : issued->record()->find("Data")->map();
  if (data == nullptr) return Value();
  const auto member = [&](const char* name) { return data->contains(name) ? &data->at(name) : nullptr; };
  const auto authority = pem_of(member("issuing_ca"));
  std::vector<std::string> chain;
  if (const auto* all = member("ca_chain"); all != nullptr && all->list() != nullptr)
    for (const auto& one : *all->list()) chain.push_back(pem_of(&one));
  if (chain.empty()) chain.push_back(authority);
  Value::Record out{{{"Cert", Value(pem_of(member("certificate")))},
                     {"Key", Value(pem_of(member("private_key")))},
                     {"CA", Value(authority)},
                     {"CAChain", texts(std::move(chain))}}};
  Value same(out, type::kAny);
  out.fields.emplace_back("Data", std::move(same));
  return Value(std::move(out), "dependency.PemEncoded");
}

constexpr Function kVaultFunctions[] = {
    {"secret", "s*", secret}, {"secrets", "s", secrets}, {"pkiCert", "s*", pki_cert}};

}  // namespace

std::span<const Function> vault_functions() { return kVaultFunctions; }

}  // namespace core::tmpl
