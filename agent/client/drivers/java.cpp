// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/java.h"

#include <cstdlib>

#include "agent/client/networks/program.h"
#include "net/uv/worker.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;

std::string_view take_line(std::string_view& rest) {
  const auto line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  return line;
}

Result<JavaVersion> ask_java() {
  const char* path = ::getenv("PATH");
  const auto said =
      run_program({"java", "-version"}, {std::string("PATH=") + (path == nullptr ? "/usr/bin:/bin" : path)});
  if (!said.ok())
    return said.error().code == Errc::not_found
               ? Error{Errc::not_found, "the program \"java\" was not found on this node"}
               : said.error();
  if (said->code != 0)
    return Error{Errc::unsupported, "java -version: " + said->out.substr(0, said->out.find('\n'))};
  return parse_java_version(said->out);
}

}  // namespace

//  openjdk version "17.0.9" 2023-10-17
//  OpenJDK Runtime Environment (build 17.0.9+9-Debian-1deb12u1)
//  OpenJDK 64-Bit Server VM (build 17.0.9+9-Debian-1deb12u1, mixed mode, sharing)
// Other lines may come first, for example "Picked up JAVA_TOOL_OPTIONS: ...".
Result<JavaVersion> parse_java_version(std::string_view said) {
  while (!said.empty()) {
    const auto line = take_line(said);
    const auto quote = line.find(" version \"");
    if (quote == std::string_view::npos) continue;
    const auto number = line.substr(quote + 10);
    JavaVersion out{std::string(number.substr(0, number.find('"'))), {}, {}};
    out.runtime = take_line(said);
    out.vm = take_line(said);
    return out;
  }
  return Error{Errc::unsupported, "cannot parse the output of java -version"};
}

bool Java::probe(net::uv::Worker& worker, const std::function<void()>& done) {
  const auto submitted = worker.submit(ask_java, [this, done](auto version) {
    host_ = std::move(version);
    done();
  });
  ASSERT(submitted.ok());
  return true;
}

core::model::DriverInfo Java::fingerprint() {
  core::model::DriverInfo info;
  if (!host_) return info;
  const auto why_not = host_->ok() ? hindrance() : host_->error().detail;
  info.detected = info.healthy = why_not.empty();
  info.health_description = why_not.empty() ? "Healthy" : why_not;
  if (!info.healthy) return info;
  const auto& java = **host_;
  info.attributes = {{"driver.java", "1"},
                     {"driver.java.version", java.version},
                     {"driver.java.runtime", java.runtime},
                     {"driver.java.vm", java.vm}};
  return info;
}

Result<Program> Java::program(const TaskSpec& spec) const {
  const TaskConfig config(*spec.task, spec.env);
  TRY(const auto main, config.text("class"));
  TRY(const auto jar, config.text("jar_path"));
  TRY(const auto path, config.text("class_path"));
  if (main.empty() && jar.empty()) return Error{Errc::invalid, "jar_path or class must be specified"};
  Program program;
  program.command = "java";
  TRY(program.args, config.words("jvm_options"));
  const auto add = [&](std::initializer_list<std::string> words) {
    program.args.insert(program.args.end(), words);
  };
  if (!path.empty()) add({"-cp", path});
  if (!jar.empty()) add({"-jar", jar});
  if (!main.empty()) add({main});
  TRY(const auto args, config.words("args"));
  program.args.insert(program.args.end(), args.begin(), args.end());
  return program;
}

}  // namespace agent::client
