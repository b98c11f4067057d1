// SPDX-License-Identifier: MPL-2.0
#include "core/jobspec/decode.h"

#include <set>

#include "core/base/text/utf8.h"
#include "core/hcl/parser.h"
#include "core/jobspec/decode_parts.h"
#include "core/jobspec/reference/reference.h"
#include "core/model/job/later.h"

namespace core::jobspec {

// ---- ApiObject -----------------------------------------------------------------------------------

Value ApiObject::to_value(const std::vector<std::string>& v) {
  Value::List out;
  for (const auto& text : v) out.emplace_back(text);
  return Value(std::move(out));
}

ApiObject& ApiObject::set(std::string_view api, Value value) {
  members_.insert_or_assign(std::string(api), std::move(value));
  return *this;
}

ApiObject& ApiObject::map(std::string_view name, std::string_view api) {
  std::map<std::string, std::string> read;
  in_.map(name, read);
  Value::Map out;
  for (const auto& [key, text] : read) out.emplace(key, Value(text));
  return read.empty() ? *this : set(api, Value(std::move(out)));
}

ApiObject& ApiObject::free_form(std::string_view name, std::string_view api) {
  auto read = in_.free_form(name, BodyReader::Objects::lists);
  return read.empty() ? *this : set(api, Value(std::move(read)));
}

ApiObject& ApiObject::block(std::string_view name, std::string_view api, const Fill& fill) {
  in_.block(name, [&](BodyReader& in) {
    ApiObject inner(in);
    fill(inner);
    set(api, std::move(inner).value());
  });
  return *this;
}

ApiObject& ApiObject::blocks(std::string_view name, std::string_view api, const Fill& fill) {
  Value::List out;
  in_.blocks(name, [&](BodyReader& in) {
    ApiObject inner(in);
    fill(inner);
    out.push_back(std::move(inner).value());
  });
  return out.empty() ? *this : set(api, Value(std::move(out)));
}

void append_raw(json::Raw& list, std::string_view item) {
  if (list.text.empty())
    list.text = "[";
  else
    list.text.back() = ',';
  list.text += item;
  list.text += ']';
}

// ---- job -----------------------------------------------------------------------------------------

namespace {

void read_job_stanzas(BodyReader& in, model::Job& out) {
  in.block("periodic", [&](BodyReader& block) {
    auto& periodic = out.periodic.emplace();
    block.attribute("enabled", periodic.enabled);
    block.attribute("cron", periodic.spec);
    block.attribute("crons", periodic.specs);
    block.attribute("prohibit_overlap", periodic.prohibit_overlap);
    block.attribute("time_zone", periodic.time_zone);
  });
  in.block("parameterized", [&](BodyReader& block) {
    auto& parameterized = out.parameterized.emplace();
    block.attribute("payload", parameterized.payload);
    block.attribute("meta_required", parameterized.meta_required);
    block.attribute("meta_optional", parameterized.meta_optional);
    block.attribute("max_running", parameterized.max_running);
  });
  in.block("ui", [&](BodyReader& block) {
    auto& ui = out.ui.emplace();
    block.attribute("description", ui.description);
    block.blocks("link", [&](BodyReader& link) {
      auto& added = ui.links.emplace_back();
      link.attribute("label", added.label);
      link.attribute("url", added.url);
    });
  });
  in.block("multiregion", [&](BodyReader& block) {
    ApiObject object(block);
    object.block("strategy", "Strategy", [](ApiObject& s) {
      s.whole("max_parallel", "MaxParallel").text("on_failure", "OnFailure");
    });
    Value::List regions;
    block.labelled("region", [&](const Label& label, BodyReader& region) {
      ApiObject inner(region);
      inner.set("Name", Value(label.text))
          .whole("count", "Count")
          .list("datacenters", "Datacenters")
          .map("meta", "Meta");
      regions.push_back(std::move(inner).value());
    });
    object.set("Regions", Value(std::move(regions)));
    out.multiregion = raw(std::move(object).value());
  });
}

Inherited read_inherited(BodyReader& in, model::Job& out) {
  Inherited inherited;
  in.block(
      "update",
      [&](BodyReader& block) {
        out.update = model::usual_update();
        read_update(block, out.update);
        inherited.update = out.update;
      },
      " per job");
  in.block("migrate", [&](BodyReader& block) { read_migrate(block, inherited.migrate.emplace()); });
  in.block("reschedule", [&](BodyReader& block) { read_reschedule(block, inherited.reschedule.emplace()); });
  in.block("vault", [&](BodyReader& block) { inherited.vault = raw(read_vault(block)); });
  return inherited;
}

// Whether the file is the API's JSON, which has a member "Job". A job file in HCL's JSON has "job".
bool is_api_job(const Body& file) {
  for (const auto& attribute : file.attributes)
    if (attribute.name == "Job" && attribute.value->as<ObjectExpr>() != nullptr) return true;
  return false;
}

Result<JobFile> api_job(const Source& source, const Body& body) {
  const auto document = json::parse(source.text);
  if (!document.ok()) return within(source.name, document.error());
  const auto member = document->root().find("Job").value;
  auto job = model::job_from_api(member);
  if (!job.ok()) return within(source.name, std::move(job).error());
  auto judged = model::judge_members(member);
  if (!judged.refused.empty()) return Error{Errc::invalid, model::multi_error(judged.refused)};
  return JobFile{std::move(*job), std::move(judged.warnings), source, api_config_places(body)};
}

// The reason why the text is not UTF-8, as some editors save files; empty if it may be.
std::string_view other_encoding(std::string_view text) {
  const bool wide = text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF");
  return wide ? "the file is UTF-16; save it as UTF-8" : "";
}

Grammar grammar_of(std::string_view text, bool hcl1) {
  if (looks_like_json(text)) return hcl1 ? Grammar::json_literal() : Grammar::json_templates();
  return hcl1 ? Grammar::hcl1() : Grammar::hcl2();
}

void read_file(BodyReader& in, const Options& options, std::deque<Source>& sources, Diagnostics& diagnostics,
               JobFile& out) {
  if (!options.hcl1) read_variables(in, options.inputs, sources, diagnostics);
  std::size_t jobs = 0;
  in.labelled("job", [&](const Label& label, BodyReader& block) {
    if (++jobs > 1) {
      (void)block.rest();
      return in.error(label.range, "Duplicate job block",
                      "only one 'job' block allowed; put each job into a file of its own");
    }
    read_attachments(block, out.attachments);
    out.configs = read_job(block, label.text, out.job);
  });
  in.finish();
  if (jobs == 0 && diagnostics.ok())
    diagnostics.error(in.evaluator().source().name + ": Missing job block",
                      "'job' stanza not found; a job file needs a block job \"name\" { ... }");
}

}  // namespace

ConfigPlaces read_job(BodyReader& in, std::string_view name, model::Job& out) {
  out.id.text = out.name = name;
  in.attribute("id", out.id);
  in.attribute("name", out.name);
  in.attribute("namespace", out.ns);
  in.attribute("region", out.region);
  in.attribute("type", out.type);
  in.attribute("priority", out.priority);
  in.attribute("all_at_once", out.all_at_once);
  in.attribute("datacenters", out.datacenters);
  if (!in.attribute("node_pool", out.node_pool)) out.node_pool.clear();  // the namespace names it
  in.attribute("after", out.after);
  in.attribute("vault_token", out.vault_token);
  in.attribute("consul_token", out.consul_token);
  in.map("meta", out.meta);
  read_constraints(in, out.constraints);
  read_affinities(in, out.affinities);
  read_spreads(in, out.spreads);
  read_job_stanzas(in, out);
  const auto inherited = read_inherited(in, out);
  ConfigPlaces places;
  std::set<std::string> names;
  const auto add = [&](BodyReader& block, const Label& label, model::TaskGroup group) {
    if (!names.insert(group.name).second)
      block.error(label.range, "Duplicate group", "group '" + group.name + "' defined more than once");
    out.groups.push_back(std::move(group));
  };
  in.labelled("task", [&](const Label& label, BodyReader& block) {
    model::Task task;
    auto place = read_task(block, label.text, task);
    places.emplace_back()[task.name] = std::move(place);
    add(block, label, group_of(std::move(task), inherited));
  });
  in.labelled("group", [&](const Label& label, BodyReader& block) {
    model::TaskGroup group;
    places.push_back(read_group(block, label.text, inherited, group));
    add(block, label, std::move(group));
  });
  read_secrets(in, out.secrets);
  read_later(in, "Job");
  return places;
}

std::string JobFile::config_error(std::size_t group, const std::string& task, const std::string& option,
                                  const std::string& words) const {
  if (group >= configs.size() || !configs[group].contains(task)) return source.name + ": " + words;
  const auto& place = configs[group].at(task);
  const auto written = place.options.find(option);
  Diagnostics one;
  one.error(source, written == place.options.end() ? place.block : written->second, words);
  auto text = one.render();
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

Schema job_file_schema() {
  const Source source;
  const Options options;
  Diagnostics diagnostics;
  Evaluator evaluator(source, Grammar::hcl2(), diagnostics, options.outside);
  const Body empty;
  const Scope scope;
  BodyReader in(evaluator, empty, scope);
  Schema schema;
  in.survey_into(schema.keys, &schema.blocks);
  std::deque<Source> sources;
  JobFile file;
  read_file(in, options, sources, diagnostics, file);
  return schema;
}

Result<model::Job> parse_job(std::string_view text, std::string_view filename, const Options& options) {
  TRY(auto file, parse_job_file(text, filename, options));
  return std::move(file.job);
}

Result<JobFile> parse_job_file(std::string_view text, std::string_view filename, const Options& options) {
  if (const auto why = other_encoding(text); !why.empty())
    return Error{Errc::invalid, std::string(filename) + ": " + std::string(why)};
  Source source{.name = std::string(filename), .text = utf8::unix_text(text)};
  if (looks_like_json(text)) source.text = utf8::repaired(source.text);
  const auto grammar = grammar_of(source.text, options.hcl1);
  Diagnostics diagnostics;
  const auto body = parse_body(source, grammar, diagnostics);
  if (grammar.json && is_api_job(body)) return api_job(source, body);
  if (!diagnostics.ok()) return diagnostics.to_error();
  std::deque<Source> sources;
  Evaluator evaluator(source, grammar, diagnostics, options.outside);
  const Scope scope;
  BodyReader in(evaluator, body, scope);
  in.hint_with(reference::where_allowed);
  JobFile file;
  read_file(in, options, sources, diagnostics, file);
  if (!diagnostics.ok()) return diagnostics.to_error();
  file.warnings = diagnostics.warnings();
  file.source = std::move(source);
  return file;
}

}  // namespace core::jobspec
