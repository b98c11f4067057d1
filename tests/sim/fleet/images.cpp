// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/images.h"

#include <algorithm>

#include "core/features/images/server/answers.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/placing.h"
#include "tests/sim/fleet/services.h"
#include "tests/support/builders.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;
namespace depot = core::client::depot;

constexpr const char* kImageNamespace = "default";
const core::model::JobKey kImageJob{kImageNamespace, {"pictures"}};

core::model::ImageBlob blob_called(const std::string& name, std::uint64_t size) {
  return {"sha256:" + core::hex(core::sha256(name)), size};
}

std::string image_called(core::Rng& rng) { return rng.chance(500) ? "web:latest" : "worker:latest"; }

}  // namespace

void Images::look() {
  const auto& state = fleet_.observed.state();
  for (const auto& machine : fleet_.machines) {
    auto& host = hosts_[machine->name];
    // An agent is known by its number, since the next one may get the same address in memory.
    if (const auto agent = machine->agent ? machine->agents : 0; std::exchange(host.agent, agent) != agent) {
      host.depot.reset();
      host.timers.reset();
    }
    if (host.agent != 0 && !host.depot) {
      host.timers = std::make_unique<client::Timers>(fleet_.world);
      host.depot = std::make_unique<client::Stepper<Depot>>(
          fleet_.world, [this, at = machine.get()](depot::Output& out) { carry_out(*at, out); },
          !host.files.empty());
    }
    if (host.depot && reaches_leader(*machine))
      host.depot->tell(depot::Announced{core::model::node_images_stamp(state, machine->node.id)});
  }
  if (const auto job = state.job(kImageJob))
    for (const auto& digest : core::model::pushed_images_of(*job))
      if (!state.record(core::model::image_key({kImageNamespace, digest})))
        fleet_.world.fail("I40: the image of a job is collected");
}

bool Images::reaches_leader(const Machine& machine) const {
  return machine.answers() && fleet_.cluster.leader() != nullptr;
}

bool Images::has_all(const Machine& machine, const core::model::ImageContent& content) const {
  const auto& files = hosts_.at(machine.name).files;
  return std::ranges::all_of(content.blobs(), [&](const core::model::ImageBlob& blob) {
    const auto file = files.find({kImageNamespace, blob.digest});
    return file != files.end() && file->second.whole && !file->second.damaged;
  });
}

// ---- users ---------------------------------------------------------------------------------------

void Images::strike(core::Rng rng) {
  const auto kind = rng.below(100);
  if (kind < 25) return push(rng);
  if (kind < 35) return run_job(rng);
  if (kind < 45) return need(rng);
  if (kind < 50)
    return fleet_.submit(core::server::DeleteImage{kImageNamespace, image_called(rng), true},
                         [](const auto&) {});
  if (kind >= 60) return;
  // A file is damaged while no agent runs.
  auto& host = hosts_[fleet_.machines[rng.below(fleet_.machines.size())]->name];
  if (host.depot || host.files.empty()) return;
  std::next(host.files.begin(), static_cast<long>(rng.below(host.files.size())))->second.damaged = true;
}

// All images share their first layer, and some their second.
void Images::push(core::Rng& rng) {
  const auto edition = std::to_string(rng.below(6));
  core::model::ImagePush push{
      image_called(rng),
      {blob_called("config " + edition, 100),
       {blob_called("base", 4 << 20), blob_called(edition.substr(0, rng.below(2)), 50'000)}}};
  const auto plan = core::server::plan_push(fleet_.observed.state(), kImageNamespace, push);
  const auto* machine = plan.ok() ? fleet_.machine_of(plan->node) : nullptr;
  if (machine == nullptr || !hosts_[machine->name].depot) return;
  fleet_.world.say("a user pushes " + push.name + " to " + machine->name);
  contents_[push.content.digest()] = push.content;
  auto& host = hosts_[machine->name];
  host.depot->tell(depot::Uploading{kImageNamespace, push.content.blobs()});
  for (const auto& blob : push.content.blobs())
    if (auto& file = host.files[{kImageNamespace, blob.digest}]; !file.whole) file = {blob.size, true};
  push.node = plan->node;
  fleet_.submit(core::server::PushImage{kImageNamespace, push}, [](const auto&) {});
}

// A parameterized job has versions, and places nothing.
void Images::run_job(core::Rng& rng) {
  if (!fleet_.observed.founded()) return;
  auto job = test::JobBuilder(kImageJob.id.text).type("batch").build();
  job.parameterized.emplace();
  auto& task = job.groups[0].tasks[0];
  task.driver = "docker";
  task.config = {{"image", {core::to_json(image_called(rng))}}};
  fleet_.submit(core::server::RegisterJob{.job = std::move(job), .job_modify_index = {}}, [](const auto&) {});
}

void Images::need(core::Rng& rng) {
  const auto images = core::model::images_of(fleet_.observed.state(), kImageNamespace);
  auto& host = hosts_[fleet_.machines[rng.below(fleet_.machines.size())]->name];
  if (images.empty() || !host.depot) return;
  const auto ticket = ++last_ticket_;
  host.depot->tell(depot::Need{ticket, images[rng.below(images.size())].key});
  host.timers->in(rng.jitter(2s), [&host, ticket] { host.depot->tell(depot::Release{ticket}); });
}

// ---- the agent -----------------------------------------------------------------------------------

void Images::carry_out(Machine& machine, depot::Output& out) {
  for (const auto& [ticket, content] : out.ready)
    if (content.ok() && !has_all(machine, *content))
      fleet_.world.fail("I41: a task on " + machine.name + " gets an image whose blobs are not verified");
  for (const auto& call : out.calls.started) begin(machine, call.id, call.request);
}

void Images::begin(Machine& machine, core::CallId call, const depot::Request& request) {
  auto& host = hosts_.at(machine.name);
  const auto reply = host.depot->reply_to<depot::Replied>(call);
  const auto& state = fleet_.observed.state();
  const bool for_servers =
      std::holds_alternative<depot::List>(request) || std::holds_alternative<depot::Locate>(request) ||
      std::holds_alternative<depot::Report>(request) || std::holds_alternative<depot::ReportExport>(request);
  if (for_servers && !reaches_leader(machine))
    return reply(core::Status(core::Error{core::Errc::unavailable, "no server answers"}));
  const auto answered = [reply](const core::Result<Answer>& answer) {
    reply(answer.ok() ? core::ok_status() : core::Status(answer.error()));
  };
  const auto report = [&](const depot::Report& asked) {
    if (asked.error.empty() && !has_all(machine, contents_.at(asked.image.digest)))
      fleet_.world.fail("I41: " + machine.name + " reports a copy whose blobs are not verified");
    fleet_.submit(
        core::server::ReportImage{asked.image, asked.error, machine.node.id, machine.node.secret_id},
        answered);
  };
  const auto check = [&](const depot::Check& asked) {
    depot::Missing missing;
    for (const auto& blob : asked.blobs) {
      auto& file = host.files[{asked.ns, blob.digest}];
      if (file.whole && file.damaged) file = {};
      if (!file.whole) missing.blobs.push_back({blob, file.size});
    }
    reply(core::Result<depot::Missing>(missing));
  };
  std::visit(core::Overloaded{
                 [&](const depot::List&) {
                   reply(core::Result<core::model::ListedNodeImages>(
                       core::server::images_on(state, machine.node.id)));
                 },
                 [&](const depot::Locate& asked) {
                   reply(core::server::locate_image(state, asked.image, machine.node.id));
                 },
                 report,
                 check,
                 [&](const depot::Copy& asked) { reply(copy(machine, asked)); },
                 [&](const depot::Export& asked) { reply(export_image(machine, asked.order)); },
                 [&](const depot::Adopt& asked) {
                   for (const auto& blob : asked.content.blobs())
                     host.files[{asked.ns, blob.digest}] = {blob.size, true};
                   reply(core::ok_status());
                 },
                 [&](const depot::ReportExport& asked) {
                   fleet_.submit(
                       core::server::ReportImageExport{asked.result, machine.node.id, machine.node.secret_id},
                       answered);
                 },
                 [&](const depot::MeasureDisk&) {
                   const bool is_short = !calm_ && host.timers->rng().chance(100);
                   host.was_short = host.was_short || is_short;
                   reply(core::Result<depot::Shortage>(depot::Shortage{is_short ? 1U << 30 : 0U}));
                 },
                 [&](const depot::Sweep& asked) {
                   sweep(machine, asked);
                   reply(core::Result<depot::Swept>(depot::Swept{host.files.empty()}));
                 },
             },
             request);
}

// The tag has moved between the pulls of the machines with odd and even numbers.
core::Result<depot::Exported> Images::export_image(Machine& machine, const core::model::ImageExport& order) {
  const auto edition = order.name + std::to_string(machine.name.back() % 2);
  const auto digest = blob_called("manifest of " + edition, 0).digest;
  if (digest == order.known) return depot::Exported{digest, std::nullopt};
  fleet_.world.say(machine.name + " exports " + order.name);
  const core::model::ImageContent content{blob_called(edition, 100),
                                          {blob_called("base", 4 << 20), blob_called(order.name, 50'000)}};
  contents_[content.digest()] = content;
  return depot::Exported{digest, content};
}

// The machines with an odd number are behind NAT.
core::Result<depot::Copied> Images::copy(Machine& machine, const depot::Copy& request) {
  auto& host = hosts_.at(machine.name);
  auto& rng = host.timers->rng();
  const BlobKey key{request.ns, request.blob.digest};
  const auto* source = fleet_.machine_of(request.source.node);
  if (source == nullptr || !source->answers() || !machine.answers() || (!calm_ && rng.chance(50)) ||
      (!request.through_servers && source->name.back() % 2 == 1))
    return core::Error{core::Errc::unavailable, "no connection"};
  const auto& theirs = hosts_.at(source->name).files;
  const auto found = theirs.find(key);
  if (found == theirs.end() || !found->second.whole)
    return core::Error{core::Errc::unavailable, "no such layer"};
  auto& file = host.files[key];
  if (file.whole || request.offset > file.size) return depot::Copied{file.size};
  file.size = std::max(file.size, request.offset + request.length);
  file.damaged = file.damaged || found->second.damaged || (!calm_ && rng.chance(50));
  file.whole = file.size == request.blob.size;
  if (!file.whole || !file.damaged) return depot::Copied{file.size};
  host.files.erase(key);
  return core::Error{core::Errc::corrupt, "the layer does not match its digest"};
}

// A restore may list copies again that were given up since its snapshot. A kept image gives way on a full
// disk.
void Images::sweep(Machine& machine, const depot::Sweep& request) {
  auto& files = hosts_.at(machine.name).files;
  for (const auto& image : core::model::images_of(fleet_.observed.state(), kImageNamespace)) {
    const auto* copy = image.copy_on(machine.node.id);
    if (copy == nullptr || copy->state != core::model::CopyState::complete || fleet_.observed.restores() > 0)
      continue;
    if (!image.was_pushed() && hosts_.at(machine.name).was_short) continue;
    for (const auto& blob : image.content.blobs())
      if (const BlobKey key{kImageNamespace, blob.digest}; files.contains(key) && !request.kept.contains(key))
        fleet_.world.fail("I42: " + machine.name + " removes a blob of a copy that the servers count on");
  }
  std::erase_if(files, [&](const auto& one) { return !request.kept.contains(one.first); });
}

std::string Images::check_kept() const {
  const auto& state = fleet_.observed.state();
  if (!fleet_.observed.founded()) return "";
  for (const auto& alloc : state.allocs_of(job_key(Service::named))) {
    const auto name = core::model::image_to_keep(alloc->job->group(alloc->task_group)->tasks[0]);
    if (name.empty() || alloc->client_status != core::model::ClientStatus::running) continue;
    const auto key = core::server::find_kept_image(state, {alloc->id, name, alloc->node_id});
    if (!key.ok()) return "the image of a running task is not kept";
    const auto copies = core::model::image_in(state.record(core::model::image_key(*key))).value().copies;
    if (std::ranges::none_of(copies, [&](const core::model::ImageCopy& copy) {
          const auto* machine = fleet_.machine_of(copy.node);
          return machine != nullptr && has_all(*machine, contents_.at(key->digest));
        }))
      return "no machine has the kept image of a running task";
  }
  return "";
}

std::string Images::check_converged() const {
  if (!fleet_.observed.begun()) return "";
  const auto& state = fleet_.observed.state();
  for (const auto& image : core::model::images_of(state, kImageNamespace)) {
    if (!image.was_pushed() && !image.kept.empty()) continue;
    if (image.names.empty() && image.jobs.empty()) return "an image without a name or a job is not collected";
    std::size_t copies = 0;
    for (const auto& copy : image.copies)
      if (const auto* machine = fleet_.machine_of(copy.node);
          machine != nullptr && copy.state == core::model::CopyState::complete &&
          has_all(*machine, image.content))
        ++copies;
    if (copies != 0 && copies != core::model::kImageCopies)
      return "image " + image.pushed_as + " has " + std::to_string(copies) + " copies";
  }
  return check_kept();
}

}  // namespace sim::fleet
