// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/view_answers.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/text/integer.h"
#include "core/filter/filter.h"
#include "core/model/alloc/absence.h"

namespace core::server {
namespace {

using Registrations = std::vector<model::RegistrationPtr>;

// Those that the filter accepts, by id.
Result<Registrations> accepted_instances(Registrations all, const std::string& expression) {
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a->id < b->id; });
  if (expression.empty()) return all;
  TRY(const auto filter, filter::Filter::parse(expression));
  Registrations out;
  for (auto& one : all) {
    TRY(const bool wanted, filter.matches(*one));
    if (wanted) out.push_back(std::move(one));
  }
  return out;
}

// `choice` is "<count>|<key>". Rendezvous hashing: the same key always gets the same instances, and few of
// them change when instances come or go.
Result<Registrations> chosen_instances(Registrations all, const std::string& choice) {
  if (choice.empty()) return all;
  const auto bar = choice.find('|');
  const auto count = parse_integer<std::size_t>(std::string_view(choice).substr(0, bar));
  if (bar == std::string::npos || !count || *count == 0 || bar + 1 == choice.size())
    return invalid("failed to choose services: expected a number, \"|\" and a key, as in \"3|web\"; got " +
                   quoted(choice));
  if (all.size() <= *count) return all;
  const auto key = choice.substr(bar + 1);
  std::vector<std::pair<Bytes, std::size_t>> order;
  for (std::size_t i = 0; i < all.size(); ++i) order.emplace_back(sha256(key + all[i]->id), i);
  std::sort(order.rbegin(), order.rend());
  Registrations out;
  for (std::size_t i = 0; i < *count; ++i) out.push_back(std::move(all[order[i].second]));
  return out;
}

bool is_failing(const model::ServiceRegistration& service, const model::StateView& view) {
  const auto alloc = view.alloc(service.alloc_id);
  return alloc && (model::is_spared(*alloc) ||
                   (!alloc->task_states.untroubled() &&
                    model::has_unpassed_check(alloc->task_states.unpack(), service.service_name)));
}

// With index 0 a client would repeat its blocking query at once.
QueryAnswer no_instances(const model::StateView& view) {
  QueryAnswer out;
  out.index = std::max(view.services_index(), Index{1});
  return out;
}

Result<QueryAnswer> page_of_instances(Registrations all, const model::StateView& view, const Query& query,
                                      const std::string& choose = {}) {
  TRY(all, accepted_instances(std::move(all), query.filter));
  TRY(all, chosen_instances(std::move(all), choose));
  if (query.reverse) std::reverse(all.begin(), all.end());
  auto out = no_instances(view);
  std::uint64_t listed = 0;
  json::Writer w;
  w.begin_array();
  for (const auto& one : all) {
    const bool before = query.reverse ? one->id > query.next_token : one->id < query.next_token;
    if (!query.next_token.empty() && before) continue;
    if (query.per_page > 0 && listed++ == query.per_page) {
      out.next_token = one->id;
      break;
    }
    if (is_failing(*one, view))
      encode(w, model::CheckedRegistration{*one, true});
    else
      encode(w, *one);
  }
  w.end_array();
  out.json = std::make_shared<const std::string>(w.take());
  return out;
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const GetService& request, const Query& query) {
  auto all = view.services_named(query.ns, request.id);
  std::erase_if(all, [&](const auto& one) {
    const auto alloc = view.alloc(one->alloc_id);
    return alloc && model::is_spared(*alloc);
  });
  const auto fails = [&](const auto& one) { return is_failing(*one, view); };
  // Traefik's provider for Nomad can neither ask for passing instances nor read `Failing`. It is known by its
  // filter, and answered as DNS is.
  const bool for_traefik = query.filter == R"(Tags contains "traefik.enable=true")";
  if (request.passing || (for_traefik && !std::ranges::all_of(all, fails))) std::erase_if(all, fails);
  return page_of_instances(std::move(all), view, query, request.choose);
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListAllocServices& request,
                                const Query& query) {
  const AllocId alloc{request.id};
  if (!view.alloc(alloc)) return no_instances(view);
  return page_of_instances(view.services_of(alloc), view, query);
}

Result<QueryAnswer> view_answer(const model::StateView& view, const ListJobServices& request,
                                const Query& query) {
  const model::JobKey job{query.ns, JobId{request.id}};
  if (!view.job(job)) return no_instances(view);
  Registrations all;
  const auto has_services = [&](const model::AllocBrief& one) { return !view.services_of(one.id()).empty(); };
  for (const auto& alloc : view.pick_of(job, has_services))
    for (auto& one : view.services_of(alloc->id)) all.push_back(std::move(one));
  return page_of_instances(std::move(all), view, query);
}

}  // namespace core::server
