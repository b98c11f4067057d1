// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/checkouts.h"

#include <algorithm>
#include <format>

#include "core/base/text/ascii.h"
#include "core/features/compose/job/images.h"
#include "core/features/compose/job_notes.h"
#include "core/features/compose/read/read.h"
#include "core/features/ingress/requested_routes.h"

namespace core::compose {
namespace {

constexpr std::size_t kCheckoutsRemembered = 16;
constexpr const char* kOtherRepository =
    "it is from another git repository, or from another folder of this one";

using ImagesByService = std::map<std::string, std::string>;

// The image's name without registry, path, tag and digest, which may change during the life of a project.
std::string bare_image_name(std::string name) {
  name = name.substr(0, name.find('@'));
  name.erase(0, name.rfind('/') + 1);
  return name.substr(0, name.find(':'));
}

ImagesByService images_of_files(const Project& files) {
  ImagesByService out;
  for (const auto* services : {&files.root["services"], &files.inactive})
    for (const auto& service : services->children)
      out[service.key] = bare_image_name(service["image"].text.empty() ? files.name + "-" + service.key
                                                                       : service["image"].text);
  return out;
}

// The image is empty for a service that release 0.4 has deployed.
ImagesByService images_of_job(const model::Job& job) {
  ImagesByService out;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      out[task.name] = bare_image_name(recorded_image(task).value_or(ServiceImage()).name);
  return out;
}

ImagesByService only_in(ImagesByService services, const ImagesByService& others) {
  std::erase_if(services, [&](const auto& one) { return others.contains(one.first); });
  return services;
}

// True if a removed service may only have been renamed: an added service has its image, or its image is
// unknown.
bool may_be_rename(const ImagesByService& gone, const ImagesByService& added) {
  return std::ranges::any_of(gone, [&](const auto& old) {
    return old.second.empty() ||
           std::ranges::count(added, old.second, &ImagesByService::value_type::second) > 0;
  });
}

std::string other_image(const ImagesByService& running, const ImagesByService& written) {
  for (const auto& [service, image] : running)
    if (const auto own = written.find(service);
        own != written.end() && !image.empty() && own->second != image)
      return std::format("its service {} has the image {}, and here it has {}", service, image, own->second);
  return "";
}

bool has_git(const Checkout& one) { return !one.history.empty() || !one.remote.empty(); }
bool have_remotes(const Checkout& a, const Checkout& b) { return !a.remote.empty() && !b.remote.empty(); }

bool are_comparable(const Checkout& a, const Checkout& b) {
  return have_remotes(a, b) || (!a.history.empty() && !b.history.empty());
}

bool are_related(const Checkout& a, const Checkout& b) {
  return (!a.history.empty() && a.history == b.history) || (!a.remote.empty() && a.remote == b.remote);
}

// True if both are the same folder of one repository.
bool is_same_place(const Checkout& a, const Checkout& b) {
  // A folder may get another remote, or rewrite its history. A CI runner may reuse it for another repository.
  if (a.folder == b.folder) return are_related(a, b) || !are_comparable(a, b);
  // Projects that began as clones of one template have the same history.
  return have_remotes(a, b) ? a.remote == b.remote : are_related(a, b);
}

bool is_same_origin(const Checkout& a, const Checkout& b) {
  return is_same_place(a, b) && (a.file == b.file || !has_git(a) || !has_git(b));
}

bool is_other_repository(const Checkout& here, const Checkouts& known) {
  return std::ranges::any_of(known, [&](const Checkout& other) { return are_comparable(here, other); }) &&
         std::ranges::none_of(known, [&](const Checkout& other) { return are_related(here, other); });
}

struct DomainComparison {
  bool shared = false;
  std::string difference = {};  // empty unless both have domains, and share none
};

DomainComparison compare_domains(const model::Job& registered, const model::Job& next) {
  const auto served = ingress::requested_routes(registered).hosts,
             wanted = ingress::requested_routes(next).hosts;
  if (served.empty() || wanted.empty()) return {};
  if (std::ranges::any_of(served, [&](const auto& host) { return wanted.contains(host.first); }))
    return {true};
  return {false, std::format("it serves {}, and these files serve {}", served.begin()->first,
                             wanted.begin()->first)};
}

// The registered services beside those of the files.
struct ServiceComparison {
  ImagesByService running, written, gone, added;

  ServiceComparison(const model::Job& registered, const Project& files)
      : running(images_of_job(registered)),
        written(images_of_files(files)),
        gone(only_in(running, written)),
        added(only_in(written, running)) {}

  bool exchanges() const { return !gone.empty() && !added.empty(); }
  std::string exchange() const {
    return std::format("it has the service {}, and these files have {} instead", gone.begin()->first,
                       added.begin()->first);
  }
  CheckoutVerdict sparing_orphans() const {
    CheckoutVerdict out{.unconfirmed = true};
    for (const auto& [service, image] : gone) out.doubtful_orphans.insert(service);
    return out;
  }
  // For files of another origin, which may still add services.
  CheckoutVerdict unless_harmless(const JobChange& change, std::string difference) const {
    if ((change.removes && !gone.empty()) || (change.replaces && gone.size() < running.size()))
      return {std::move(difference)};
    return sparing_orphans();
  }
};

// Another file of the project's own folder. It is enough for commands such as `exec` and `down`, and several
// files may each deploy a part of the project if they keep the other parts.
CheckoutVerdict judge_other_file(const ServiceComparison& services, const JobChange& change) {
  if (change.next == nullptr) return {};
  if (!change.removes && !services.gone.empty()) return services.sparing_orphans();
  return services.unless_harmless(change, "it is from another Compose file of this folder");
}

// No origin is recorded, so this may be the project's own folder, whose owner is replacing one of several
// services. Only a drastic change then counts as another project.
CheckoutVerdict judge_without_origin(const ServiceComparison& services, const DomainComparison& domains,
                                     bool removes) {
  const auto gone = services.gone.size(), running = services.running.size();
  const bool is_drastic =
      gone == running || (removes && (!domains.difference.empty() || 2 * gone >= running));
  if (domains.shared || !services.exchanges() || !is_drastic || may_be_rename(services.gone, services.added))
    return {};
  return {services.exchange()};
}

// A folder's name says little, so any sign of another project counts.
CheckoutVerdict judge_other_folder(const ServiceComparison& services, const DomainComparison& domains) {
  if (services.exchanges()) return {services.exchange()};
  auto out = services.sparing_orphans();
  // Two projects may share a domain, each with its own paths. So a shared domain does not clear the doubtful
  // orphans.
  if (!domains.shared)
    out.difference =
        domains.difference.empty() ? other_image(services.running, services.written) : domains.difference;
  return out;
}

}  // namespace

std::string repository_of(std::string_view url) {
  const auto lower = ascii::lower(url.substr(0, url.find_first_of("?#")));
  const auto parts = ascii::fields(std::string_view(lower).substr(lower.rfind('@') + 1), "/:");
  if (parts.size() < 2) return "";
  auto name = parts.back();
  if (name.ends_with(".git")) name.remove_suffix(4);
  return std::format("{}/{}", parts[parts.size() - 2], name);
}

std::string distinct_file_name(const std::string& name) {
  for (const auto* usual : {"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"})
    if (name == usual) return "";
  return name;
}

std::string describe(const Checkout& checkout) {
  if (!checkout.remote.empty()) return checkout.remote + checkout.file;
  return checkout.folder + (checkout.file.empty() ? "" : "/" + checkout.file);
}

bool is_among(const Checkout& here, const Checkouts& known) {
  return std::ranges::any_of(known, [&](const Checkout& other) { return is_same_origin(here, other); });
}

bool is_recorded(const Checkout& here, const Checkouts& known) {
  return std::ranges::any_of(known, [&](const Checkout& other) {
    return is_same_origin(here, other) && (has_git(other) || !has_git(here));
  });
}

Checkouts with_checkout(Checkouts known, const Checkout& here) {
  if (is_recorded(here, known)) return known;
  std::erase_if(known, [&](const Checkout& other) { return is_same_origin(here, other); });
  known.insert(known.begin(), here);
  known.resize(std::min(known.size(), kCheckoutsRemembered));
  return known;
}

Checkouts origins_of(const model::Job& job) {
  Checkouts out;
  for (const auto& note : notes_of(job, kOriginNote))
    if (auto origin = from_json<Checkout>(note); origin.ok()) out.push_back(std::move(*origin));
  return out;
}

void set_origins(model::Job& job, const Checkouts& origins) {
  std::vector<std::string> notes;
  for (const auto& origin : origins) notes.push_back(to_compact_json(origin));
  set_notes(job, kOriginNote, notes);
}

Checkouts known_checkouts(const model::Job* registered, const Checkouts& in_variable) {
  auto out = registered != nullptr ? origins_of(*registered) : Checkouts();
  if (!out.empty() && std::ranges::none_of(out, [&](const auto& one) { return is_among(one, in_variable); }))
    return out;
  for (const auto& one : in_variable)
    if (!is_among(one, out)) out.push_back(one);
  return out;
}

bool repeats_folder_name(const Project& files) {
  return is_named_by_command(files) && files.name == name_after_folder(files.directory);
}

bool CheckoutVerdict::may_end(const Project& files, const std::string& service) const {
  return !unconfirmed || images_of_files(files).contains(service);
}

CheckoutVerdict judge_checkout(const Project& files, const Checkout& here, const Checkouts& known,
                               const model::Job* registered, const JobChange& change) {
  const bool deploys = change.next != nullptr;
  if (is_among(here, known) || (is_named_by_command(files) && !deploys)) return {};
  const bool other_repository = is_other_repository(here, known);
  if (other_repository && (files.named_after_folder || !deploys || registered == nullptr))
    return {kOtherRepository};
  if (registered == nullptr) return {.unconfirmed = files.named_after_folder && !known.empty()};
  const ServiceComparison services(*registered, files);
  if (other_repository) return services.unless_harmless(change, kOtherRepository);
  if (std::ranges::any_of(known, [&](const Checkout& other) { return is_same_place(here, other); }))
    return judge_other_file(services, change);
  if (!files.named_after_folder)
    return !known.empty() && services.exchanges() ? services.unless_harmless(change, services.exchange())
                                                  : CheckoutVerdict();
  const bool removes = deploys && change.removes;
  const auto domains = removes ? compare_domains(*registered, *change.next) : DomainComparison();
  return known.empty() ? judge_without_origin(services, domains, removes)
                       : judge_other_folder(services, domains);
}

bool warns_of_lost_record(Errc why, bool confirmed, bool changes_job) {
  return why != Errc::denied || (confirmed && !changes_job);
}

std::set<std::string> removed_services(const model::Job& registered, const model::Job& next) {
  std::set<std::string> out;
  for (const auto& [service, image] : only_in(images_of_job(registered), images_of_job(next)))
    out.insert(service);
  return out;
}

}  // namespace core::compose
