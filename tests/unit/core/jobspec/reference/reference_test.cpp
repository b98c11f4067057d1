// SPDX-License-Identifier: MPL-2.0
// The reference against the decoders, the validation and the task's environment.
#include "core/jobspec/reference/reference.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "core/base/text/ascii.h"
#include "core/hcl/layout.h"
#include "core/hcl/parser.h"
#include "core/sched/rules/rule_faults.h"
#include "core/sched/rules/target.h"
#include "tests/unit/core/jobspec/jobs.h"
#include "tests/unit/core/jobspec/reference/examples.h"

namespace {

namespace reference = core::jobspec::reference;
using Names = std::set<std::string>;

std::vector<const reference::BlockText*> all_blocks() {
  std::vector<const reference::BlockText*> out;
  for (const auto blocks : {reference::job_blocks(), reference::group_blocks(), reference::task_blocks(),
                            reference::service_blocks()})
    for (const auto& block : blocks) out.push_back(&block);
  return out;
}

Names names_of_topic(std::string_view name) {
  Names out;
  for (const auto& topic : reference::topics())
    if (topic.name == name)
      for (const auto& entry : topic.entries) out.emplace(entry.name);
  REQUIRE(!out.empty());
  return out;
}

// Why the cluster refuses the job file; empty if it accepts it.
std::string errors_of(const std::string& text) {
  auto job = test::jobspec::parse(text);
  if (!job.ok()) return job.error().detail;
  core::model::canonicalize(*job, "global");
  const auto errors = core::sched::job_faults(*job);
  return errors.empty() ? "" : core::model::multi_error(errors);
}

// The first block in the body that `wanted` describes; null if there is none.
const core::hcl::Block* find_block(const core::hcl::Body& body, const reference::BlockText* wanted,
                                   const std::string& path = "") {
  for (const auto& block : body.blocks) {
    if (reference::block_at(path + block.type) == wanted) return &block;
    if (const auto* inner = find_block(block.body, wanted, path + block.type + ".")) return inner;
  }
  return nullptr;
}

std::string source_text(const std::filesystem::path& path) {
  std::ifstream file(path);
  REQUIRE(file);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

TEST_CASE("each block of the reference has exactly the keys that its decoder reads", "[jobspec][reference]") {
  const auto schema = core::jobspec::job_file_schema();
  std::set<const reference::BlockText*> reached;
  for (const auto& [path, form] : schema.blocks) {
    CAPTURE(path);
    const auto* block = reference::block_at(path);
    REQUIRE(block != nullptr);
    reached.insert(block);
    Names decoded, described;
    const auto prefix = path + (form.ends_with("label") ? ".NAME." : ".");
    for (auto key = schema.keys.lower_bound(prefix);
         key != schema.keys.end() && key->first.starts_with(prefix); ++key)
      if (key->first.find('.', prefix.size()) == std::string::npos)
        decoded.insert(key->first.substr(prefix.size()));
    for (const auto& key : block->keys) {
      CAPTURE(key.name);
      CHECK(described.emplace(key.name).second);
      CHECK(key.meaning.ends_with('.'));
    }
    CHECK(described == decoded);
  }
  for (const auto* block : all_blocks()) {
    CAPTURE(block->name);
    CHECK(reached.contains(block));
  }
}

TEST_CASE("the schema has every name that a block of a real file allows", "[jobspec][reference]") {
  const auto schema = core::jobspec::job_file_schema();
  for (const auto& [path, form] : schema.blocks) {
    if (path == "variables" || path == "locals") continue;  // any name is allowed
    const auto prefix = path + (form.ends_with("label") ? ".NAME." : ".");
    const auto error = test::jobspec::refusal(test::jobspec::nested(prefix, "\"?\" = 1"));
    CAPTURE(path, error);
    constexpr std::string_view kList = "Allowed keys; ";
    const auto begin = error.find(kList);
    REQUIRE(begin != error.npos);
    const auto list = error.substr(begin + kList.size(), error.find('.', begin) - begin - kList.size());
    for (const auto name : core::ascii::fields(list, ", ")) {
      const auto full = prefix + std::string(name);
      CAPTURE(name);
      CHECK((schema.keys.contains(full) || schema.blocks.contains(full)));
    }
  }
}

TEST_CASE("each example is a valid job in the format of `nomad fmt`", "[jobspec][reference]") {
  for (const auto& chapter : reference::chapters())
    for (const auto& section : chapter.sections) {
      if (section.example.text.empty()) continue;
      CAPTURE(section.name);
      CHECK(errors_of(test::jobspec::whole_job(section.example)) == "");
      const std::string text(section.example.text.substr(1));
      const auto formatted = core::hcl::laid_out({.name = "example", .text = text});
      REQUIRE(formatted.ok());
      CHECK(*formatted == text);
    }
}

TEST_CASE("each block is in its example, which is refused without a required key", "[jobspec][reference]") {
  for (const auto* block : all_blocks()) {
    CAPTURE(block->name);
    if (block->about.starts_with("Not supported")) continue;
    const core::hcl::Source source{.name = "example", .text = test::jobspec::whole_job(block->example)};
    core::hcl::Diagnostics diagnostics;
    const auto body = core::hcl::parse_body(source, core::hcl::Grammar::hcl2(), diagnostics);
    const auto* written = find_block(body, block);
    REQUIRE(written != nullptr);
    for (const auto& key : block->keys) {
      if (key.fallback != "required") continue;
      CAPTURE(key.name);
      const auto& attributes = written->body.attributes;
      const auto found = std::find_if(attributes.begin(), attributes.end(),
                                      [&](const auto& one) { return one.name == key.name; });
      REQUIRE(found != attributes.end());
      auto text = source.text;
      text.erase(found->name_range.begin, text.find('\n', found->name_range.begin) - found->name_range.begin);
      CHECK(errors_of(text) != "");
    }
  }
}

TEST_CASE("each operator of the reference is accepted in a constraint", "[jobspec][reference]") {
  for (const auto& name : names_of_topic("operators")) {
    const std::string value = name.starts_with("is_") ? "" : "value = \"1\"";
    CHECK(errors_of("job \"j\" {\nconstraint { attribute = \"${meta.a}\" operator = \"" + name + "\" " +
                    value + " }\ntask \"t\" { driver = \"exec\" }\n}") == "");
  }
}

TEST_CASE("each node attribute of the reference is one that nodes have", "[jobspec][reference]") {
  std::string fingerprints = source_text("agent/client/drivers/exec.cpp");
  for (const auto& file : std::filesystem::directory_iterator("agent/client/fingerprint"))
    if (file.is_regular_file()) fingerprints += source_text(file.path());
  const core::model::Node node;
  for (const auto& name : names_of_topic("attributes")) {
    CAPTURE(name);
    if (name.starts_with("${attr."))
      CHECK(fingerprints.find('"' + name.substr(7, name.size() - 8) + '"') != fingerprints.npos);
    else if (name.starts_with("${node."))
      CHECK(core::sched::Target(name).on(node).has_value() == (name != "${node.region}"));
  }
}

TEST_CASE("the reference has exactly the NOMAD_ variables that tasks get", "[jobspec][reference]") {
  const auto code = source_text("core/client/env/env.cpp") + source_text("core/client/env/env_ports.cpp");
  Names set, described;
  for (auto at = code.find("\"NOMAD_"); at != code.npos; at = code.find("\"NOMAD_", at + 1))
    set.insert(code.substr(at + 1, code.find('"', at + 1) - at - 1));
  set.erase("NOMAD_");
  for (const auto& name : names_of_topic("environment"))
    if (name.starts_with("NOMAD_")) described.insert(name.substr(0, name.find('<')));
  CHECK(described == set);
}
