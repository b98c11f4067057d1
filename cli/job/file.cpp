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
#include "cli/job/ingress_example.h"
#include "cli/job/launch_text.h"
#include "core/model/access/variable.h"
#include "core/sched/rules/rule_faults.h"

namespace cli {
namespace {

constexpr std::string_view kContainerExample =
    R"(# A web server in a container. The node needs Docker, or root and crun.
#
#   nomad job run FILE            starts the job, or updates it
#   nomad service info example    prints the address of the web server
#   nomad help job-file           describes all blocks and keys
job "example" {
  # A "service" is kept running; a "batch" job runs until it succeeds.
  type = "service"

  # The tasks of a group run together on one node.
  group "web" {
    # The number of instances.
    count = 1

    # The scheduler chooses a port of the node, and forwards it to port 8080
    # of the container. Add `static = 8080` to choose the node's port yourself.
    network {
      port "http" {
        to = 8080
      }
    }

    # Other jobs find the instances by this name.
    service {
      name     = "example"
      provider = "nomad"
      port     = "http"

      check {
        type     = "http"
        path     = "/"
        interval = "5s"
        timeout  = "2s"
      }
    }

    # A new version replaces one instance at a time, and waits for its check.
    update {
      max_parallel     = 1
      min_healthy_time = "5s"
      auto_revert      = true
    }

    task "server" {
      driver = "docker"

      config {
        image   = "busybox:1.36"
        command = "httpd"
        args    = ["-f", "-v", "-p", "${NOMAD_PORT_http}", "-h", "${NOMAD_TASK_DIR}"]
        ports   = ["http"]
      }

      # busybox httpd ignores the stop signal, so do not wait long for it.
      kill_timeout = "1s"

      # The page that the server shows.
      template {
        destination = "local/index.html"
        data        = "Hello from {{ env \"NOMAD_ALLOC_NAME\" }}\n"
      }

      resources {
        cpu    = 100 # MHz
        memory = 64  # MiB
      }
    }
  }
}
)";

constexpr std::string_view kExecExample =
    R"(# A program of the node, isolated without a container image. The agent must be root.
#
#   nomad job run FILE            starts the job, or updates it
#   nomad job logs example        prints the program's output
#   nomad help job-file           describes all blocks and keys
job "example" {
  # The tasks of a group run together on one node.
  group "web" {
    # The number of instances.
    count = 1

    # The scheduler chooses a port of the node.
    network {
      port "http" {}
    }

    task "server" {
      driver = "exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "echo Hello! A server would listen on ${NOMAD_ADDR_http}.; exec sleep infinity"]
      }

      resources {
        cpu    = 100 # MHz
        memory = 64  # MiB
      }
    }
  }
}
)";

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
  if (call.has("exec") && (call.has("ingress") || call.has("template")))
    return call.misused("Give only one of -exec, -ingress and -template");
  if (call.has("ingress")) return init_ingress(call);
  if (call.has("list-templates")) return list_templates(call);
  const auto path = call.words.empty()
                        ? std::string(call.spelling == "init" ? "example.nomad" : "example.nomad.hcl")
                        : call.word(0);
  const auto example = call.has("exec") ? kExecExample : kContainerExample;
  auto text = call.has("short") ? without_comments(example) : std::string(example);
  if (call.has("template")) {
    TRY(text, template_named(call, call.text("template")));
  }
  TRY(create_file(path, text, "Job '" + path + "'"));
  call.out("Example job file written to " + path);
  return 0;
}

core::Result<int> validate(Call& call) {
  TRY(auto file, read_job_argument(call, JobFilePurpose::check, call.old ? Style::v0_1_2 : Style::v1_1_0));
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
             flag("exec", "Write a job that runs a program of the node instead of a container."),
             option("template", "name",
                    "Write the job file stored in the item \"template\" of the variable "
                    "nomad/job-templates/<name>."),
             flag("ingress", "Write a job that runs Traefik on ports 80 and 443, and its ACL policy."),
             flag("list-templates", "List the available job templates, and write no file."),
             unused("connect", "", "'nomad help job-file connect' shows an example of the service mesh")},
            "Writes a job file that runs a web server in a container. The default name is example.nomad.hcl, "
            "or example.nomad for 'nomad init'. 'nomad help job-file' describes all blocks and keys.",
            {},
            {"init"}},
           init},
          {{"job validate",
            "Checks a job file",
            {"path"},
            with_file_flags({unused("vault-token", "secret", "no Vault is asked"),
                             unused("vault-namespace", "name", "no Vault is asked")}),
            "Reads a job file or Compose file and checks it by the rules that servers apply.",
            {"validate"},
            {},
            Asks::flags_only},
           validate}};
}

}  // namespace cli
