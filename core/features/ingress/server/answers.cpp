// SPDX-License-Identifier: MPL-2.0
// Answers the queries about the ingress.
#include <algorithm>

#include "core/base/text/integer.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/release/effects.h"
#include "core/features/ingress/report.h"
#include "core/features/ingress/server/queries.h"

namespace core::server {
namespace {

// The index of the last change that the routes may depend on. The removal of an instance leaves no index of
// its own, so the index of all services is included. Still, only changes of Topic::ingress wake a blocking
// query.
Index routes_index(const model::StateView& view, const ingress::Book& book) {
  auto out = std::max(book.index, view.services_index());
  const auto add = [&](const model::JobKey& key) {
    if (const auto job = view.job(key)) out = std::max(out, job->job_modify_index);
    view.each_brief_of(key, [&](const model::AllocBrief& alloc) { out = std::max(out, alloc.modify_index); });
  };
  for (const auto& [job, claim] : book.claims) add(job);
  for (const auto& [host, one] : book.ordered)
    if (one.order) add(ingress::job_key(one.order->job.text));
  return out;
}

QueryAnswer ingress_answer(Index index, std::optional<std::string> json) {
  QueryAnswer out;
  if (json) out.json = std::make_shared<const std::string>(std::move(*json));
  out.index = std::max(index, Index{1});
  return out;
}

std::optional<std::string> ingress_part(const model::StateView& view, const ingress::Book& book,
                                        const std::string& part) {
  if (part == ingress::kRoutesPart) return ingress::routes_file(ingress::routing_of(view, book));
  if (part == ingress::kCertificatesPart) return ingress::served_certificates(book);
  if (part.starts_with(ingress::kWatchesPart))
    return to_json(ingress::watches_for(view, NodeId{part.substr(ingress::kWatchesPart.size())}));
  if (part.starts_with(ingress::kTcpPart))
    if (const auto port = parse_integer<std::int64_t>(part.substr(ingress::kTcpPart.size())))
      return ingress::tcp_proxy_config(view, book, *port);
  for (const auto& [host, one] : book.ordered)
    if (one.order && one.order->released && part == std::string(ingress::kOrderPart) + one.order->job.text)
      return host;
  return std::nullopt;
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const GetIngressPart& request,
                                const Query& query) {
  if (query.ns != model::kIngressNamespace)
    return Error{Errc::denied, "Permission denied: nomadIngress is only for the jobs of the ingress"};
  const auto book = ingress::Book::of(view);
  const auto text = ingress_part(view, book, request.id);
  const bool of_routes = request.id == ingress::kRoutesPart || request.id.starts_with(ingress::kTcpPart) ||
                         request.id.starts_with(ingress::kWatchesPart);
  return ingress_answer(of_routes ? routes_index(view, book) : book.index,
                        text ? std::optional(to_json(*text)) : std::nullopt);
}

Result<QueryAnswer> view_answer(const model::StateView& view, const GetIngress& request, const Query& query) {
  if (request.job.empty())
    return ingress_answer(view.index(), to_json(ingress::report_of(view, request.now)));
  const model::JobKey job{query.ns, {request.job}};
  if (!view.job(job)) return ingress_answer(view.index(), std::nullopt);
  return ingress_answer(view.index(), to_json(ingress::report_of(view, job, request.now)));
}

}  // namespace core::server
