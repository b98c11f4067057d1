// SPDX-License-Identifier: MPL-2.0
// Commands that only need a job file: init and validate.
#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/job/ingress.h"
#include "cli/job/launch_text.h"
#include "core/model/access/variable.h"
#include "core/sched/rules/rule_faults.h"

namespace cli {
namespace {

constexpr std::string_view kExample =
    R"(# A service: one task that greets and then waits, with a port that the scheduler picks.
# Run it with `nomad run FILE`, look at it with `nomad status example`.
job "example" {
  # Where it may run. Nodes name their datacenter with -dc; the default is dc1.
  datacenters = ["dc1"]

  # "service" is kept running; "batch" runs until it is done.
  type = "service"

  # 1 to 100; more important jobs are scheduled first.
  priority = 50

  # Only nodes that this holds for are considered.
  constraint {
    attribute = "${attr.kernel.name}"
    value     = "linux"
  }

  # When the job changes, replace this many at a time, this far apart.
  update {
    stagger      = "10s"
    max_parallel = 1
  }

  # Tasks of a group are placed on one node, together.
  group "web" {
    count = 1

    # What happens when a task stops by itself: try twice in half an hour, then fail.
    restart {
      attempts = 2
      interval = "30m"
      delay    = "15s"
      mode     = "fail"
    }

    task "server" {
      # "exec" isolates the command from the host (as root); "raw_exec" does not.
      driver = "exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "echo Hello! A server would listen on ${NOMAD_ADDR_http}.; exec sleep infinity"]
      }

      resources {
        cpu    = 100 # MHz
        memory = 64  # MB

        network {
          mbits = 1
          port "http" {}
        }
      }
    }
  }
})";

// Leaves out the lines that are only comments, and the empty ones.
std::string without_comments(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const auto first = line.find_first_not_of(' ');
    if (first != line.npos && line[first] != '#') out.append(line).append("\n");
  }
  return out;
}

// Where operators keep job files for others to start from.
constexpr std::string_view kTemplates = "nomad/job-templates/";
constexpr const char* kTemplateItem = "template";

core::Result<int> list_templates(const Call& call) {
  TRY(const auto all,
      call.read<std::vector<core::model::VariableMeta>>("Error retrieving job templates", "/v1/vars",
                                                        {{"prefix", std::string(kTemplates)}}));
  if (all.empty())
    return call.out("There are no job templates: none of the variables begins with " +
                    std::string(kTemplates)),
           0;
  for (const auto& one : all) call.out(std::string_view(one.path).substr(kTemplates.size()));
  return 0;
}

core::Result<std::string> template_named(const Call& call, const std::string& name) {
  constexpr auto kFailing = "Error retrieving job template";
  const auto path = std::string(kTemplates) + name;
  const auto reply = call.api.get("/v1/var/" + path_id(path));
  if (!reply.ok() && reply.error().code == core::Errc::not_found)
    return core::Error{core::Errc::not_found, "There is no job template " + core::quoted(name) +
                                                  "; 'nomad job init -list-templates' shows them"};
  if (!reply.ok()) return core::within(kFailing, reply.error());
  core::model::OpenVariable variable;
  if (const auto read = core::decode(reply->body.root(), variable); !read.ok())
    return core::within(kFailing, read.error());
  const auto text = variable.items.find(kTemplateItem);
  if (text != variable.items.end()) return text->second;
  return core::invalid("The variable " + path + " has no item \"" + kTemplateItem + "\"");
}

core::Result<int> init_ingress(const Call& call) {
  if (call.has("template")) return call.misused("Give one of -ingress and -template");
  const auto path = call.words.empty() ? "ingress.nomad.hcl" : call.word(0);
  const auto policy = (std::filesystem::path(path).parent_path() / "ingress.policy.hcl").string();
  if (std::error_code ignored; std::filesystem::exists(policy, ignored))
    return core::invalid("Policy '" + policy + "' already exists");
  TRY(create_file(path, call.has("short") ? without_comments(kIngressJob) : std::string(kIngressJob),
                  "Job '" + path + "'"));
  TRY(create_file(policy, std::string(kIngressPolicy), "Policy '" + policy + "'"));
  call.out("Wrote " + path + " and " + policy + ". With ACLs, give the job its policy; then run it:\n\n" +
           "  nomad acl policy apply -namespace default -job ingress ingress " + policy +
           "\n  nomad job run " + path);
  return 0;
}

core::Result<int> init(Call& call) {
  if (call.has("ingress")) return init_ingress(call);
  if (call.has("list-templates")) return list_templates(call);
  const auto path = call.words.empty()
                        ? std::string(call.spelling == "init" ? "example.nomad" : "example.nomad.hcl")
                        : call.word(0);
  std::string text(kExample);
  if (call.has("short")) text = without_comments(kExample);
  if (call.has("template")) {
    TRY(text, template_named(call, call.text("template")));
  }
  TRY(create_file(path, text, "Job '" + path + "'"));
  call.out("Example job file written to " + path);
  return 0;
}

core::Result<int> validate(Call& call) {
  TRY(auto file, read_job(call.word(0), file_options(call), call.old ? Style::v0_1_2 : Style::v1_1_0));
  const auto warnings = warning_text(file);
  core::model::canonicalize(file.job, "global");
  auto errors = core::sched::job_faults(file.job);
  for (const auto& fault : agent::start_faults(file.job))
    errors.push_back(file.config_error(fault.group, fault.task, fault.option, fault.sentence));
  if (!errors.empty())
    return core::Error{core::Errc::invalid,
                       (call.old ? "Error validating job: " : "Job validation errors:\n") +
                           core::model::multi_error(errors)};
  if (!warnings.empty()) call.out("Job Warnings:\n" + warnings + "\n");
  call.out("Job validation successful");
  if (file.job.periodic && !file.job.parameterized)
    call.out("Next launches: " + next_launches_text(file.job, call.context.now()));
  return 0;
}

}  // namespace

Commands job_file_commands() {
  return {{{"job init",
            "Writes an example job file",
            {"[file]"},
            {flag("short", "Leave out the comments."),
             option("template", "name",
                    "Write the job file that the variable nomad/job-templates/<name> has as \"template\"."),
             flag("ingress", "Write a job that runs Traefik on ports 80 and 443, and its ACL policy."),
             flag("list-templates", "List what -template may name, and write nothing."),
             unused("connect", "", "there is one example; docs/services.md shows the service mesh")},
            "Writes an example job file, example.nomad.hcl unless another name is given; as 'nomad init', "
            "example.nomad.",
            {},
            {"init"}},
           init},
          {{"job validate",
            "Checks a job file",
            {"path"},
            with_file_flags({unused("vault-token", "secret", "no Vault is asked"),
                             unused("vault-namespace", "name", "no Vault is asked")}),
            "Reads a job file and checks it by the rules that servers apply.",
            {"validate"},
            {},
            Asks::flags_only},
           validate}};
}

}  // namespace cli
