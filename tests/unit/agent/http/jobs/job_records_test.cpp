// SPDX-License-Identifier: MPL-2.0
// Texts and tags of a job's versions, scaling, actions, and the metadata of a node.
#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

template <class T>
const T& last(const HttpRig& rig) {
  REQUIRE_FALSE(rig.gateway.commands.empty());
  const auto* command = rig.gateway.commands.back().get_if<T>();
  REQUIRE(command != nullptr);
  return *command;
}

}  // namespace

TEST_CASE("a job is registered with the text that it was written in", "[http][jobs]") {
  HttpRig rig;
  const auto body = [](const std::string& source) {
    return R"({"Job":{"ID":"web","TaskGroups":[]},"EvalPriority":70,"PreserveResources":true,"Submission":)"
           R"({"Source":")" +
           source + R"(","Format":"hcl2","VariableFlags":{"a":"b"},"Variables":""}})";
  };
  CHECK(rig.put("/v1/jobs", body("job")).status == 200);
  const auto& command = last<cs::RegisterJob>(rig);
  CHECK(command.submission->source == "job");
  CHECK(command.submission->variable_flags.at("a") == "b");
  CHECK(command.eval_priority == 70);
  CHECK(command.preserve_resources);
}

TEST_CASE("the text of a version is asked for by its number", "[http][jobs]") {
  HttpRig rig;
  CHECK(rig.get("/v1/job/web/submission").body.text() == "Unable to parse job submission version parameter");
  CHECK(rig.get("/v1/job/web/submission?version=3").body.text() == "job source not found");
  CHECK(rig.gateway.queries.back().request.as<cs::GetJobSubmission>().version == 3);
}

TEST_CASE("a version gets a tag, or loses it", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::ListJobVersions>] =
      R"([{"ID":"a/b","VersionTag":{"Name":"good","Description":"d","TaggedTime":5}}])";
  const auto tagged = rig.put("/v1/job/a%2Fb/versions/good/tag", R"({"Version":2,"Description":"d"})");
  CHECK(tagged.body.text() == R"({"Name":"good","Description":"d","TaggedTime":5,"Index":0})");
  CHECK(last<cs::TagJobVersion>(rig).tag.job.id.text == "a/b");
  CHECK(last<cs::TagJobVersion>(rig).tag.version == 2);
  rig.put("/v1/job/a%2Fb/versions/good/tag", R"({"Latest":true})");
  CHECK_FALSE(last<cs::TagJobVersion>(rig).tag.version);
  CHECK(rig.put("/v1/job/a/versions/good/tag", R"({"Latest":true,"Version":2})").body.text() ==
        "version must be zero when tagging latest, got: 2");
  CHECK(rig.http.call(Method::delete_, "/v1/job/web/versions/good/tag").status == 200);
  CHECK(last<cs::TagJobVersion>(rig).tag.removed);
}

TEST_CASE("versions are compared with the one before, or with a named one", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::ListJobVersions>] =
      R"([{"ID":"web","Version":2,"Priority":30},{"ID":"web","Version":1,"Priority":20},)"
      R"({"ID":"web","Version":0,"Priority":10,"VersionTag":{"Name":"first"}}])";
  const auto old_values = [&](const std::string& query) {
    const auto answer = rig.get("/v1/job/web/versions?" + query);
    std::string out;
    for (auto at = answer.body.text().find(R"("Old":")"); at != std::string_view::npos;
         at = answer.body.text().find(R"("Old":")", at + 1))
      out += std::string(answer.body.text().substr(at + 7, 2)) + " ";
    return out;
  };
  CHECK(old_values("diffs=true") == "20 10 ");
  CHECK(old_values("diffs=true&diff_tag=first") == "10 10 ");
  CHECK(old_values("diffs=true&diff_version=1") == "20 20 ");
  CHECK(rig.get("/v1/job/web/versions?diff_tag=none").status == 404);
}

TEST_CASE("who scales says why, also when nothing changes", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::GetJob>] =
      R"({"ID":"web","JobModifyIndex":4,"TaskGroups":[{"Name":"g","Count":2}]})";
  rig.put("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"},"Message":"busy","Meta":{"a":1}})");
  const auto& changed = last<cs::RegisterJob>(rig);
  CHECK(changed.job.groups[0].count == 3);
  CHECK(changed.scaling->event.previous_count == 2);
  CHECK(changed.scaling->event.message == "busy");
  rig.put("/v1/job/web/scale", R"({"Count":null,"Target":{"Group":"g"},"Message":"no","Error":true})");
  CHECK(last<cs::NoteScaling>(rig).note.scaling.event.error);
  const auto essay = R"({"Target":{"Group":"g"},"Message":")" + std::string(20'000, 'x') + "\"}";
  CHECK(rig.put("/v1/job/web/scale", essay).status == 400);
  CHECK(rig.put("/v1/job/web/scale", R"({"Target":{"Group":"g"},"Meta":[1]})").status == 400);
  CHECK(rig.gateway.commands.size() == 2);
}

TEST_CASE("a job is scaled if it has the given index; zero is none", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::GetJob>] =
      R"({"ID":"web","JobModifyIndex":4,"TaskGroups":[{"Name":"g","Count":2}]})";
  rig.put("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"},"JobModifyIndex":3})");
  CHECK(last<cs::RegisterJob>(rig).job_modify_index == core::Index{3});
  rig.put("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"},"JobModifyIndex":0})");
  CHECK(last<cs::RegisterJob>(rig).job_modify_index == core::Index{4});
}

TEST_CASE("a scaled job keeps the text that it was written in", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::GetJob>] =
      R"({"ID":"web","Version":3,"TaskGroups":[{"Name":"g","Count":2}]})";
  rig.gateway.answers[test::kKind<cs::GetJobSubmission>] =
      R"({"Source":"job","Format":"hcl2","JobID":"web","Version":3})";
  CHECK(rig.put("/v1/job/web/scale", R"({"Count":3,"Target":{"Group":"g"}})").status == 200);
  CHECK(rig.gateway.queries.back().request.as<cs::GetJobSubmission>().version == 3);
  REQUIRE(last<cs::RegisterJob>(rig).submission);
  CHECK(last<cs::RegisterJob>(rig).submission->source == "job");
}

TEST_CASE("all evaluations that a filter chooses are deleted, in as many steps as it takes",
          "[http][evals]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::ListEvals>] = R"([{"ID":"e1"},{"ID":"e2"}])";
  rig.gateway.pages[test::kKind<cs::ListEvals>] = "e3";
  const auto answer =
      rig.http.call(Method::delete_, "/v1/evaluations", R"({"Filter":"Status == \"pending\""})");
  CHECK(answer.body.text() == R"({"Count":4,"Index":0})");
  CHECK(rig.gateway.queries.back().next_token == "e3");
  CHECK(rig.gateway.queries.back().filter == R"(Status == "pending")");
  CHECK(rig.gateway.commands.size() == 2);
  CHECK(last<cs::DeleteEvals>(rig).evals.size() == 2);
}

TEST_CASE("a job's actions are listed with their tasks", "[http][jobs]") {
  HttpRig rig;
  rig.gateway.answers[test::kKind<cs::GetJob>] =
      R"({"ID":"web","TaskGroups":[{"Name":"g","Tasks":[{"Name":"t","Actions":[{"Name":"a","Command":"ls"}]}]}]})";
  CHECK(rig.get("/v1/job/web/actions").body.text() ==
        R"([{"Name":"a","Command":"ls","Args":null,"TaskName":"t","TaskGroupName":"g"}])");
}

TEST_CASE("a node's metadata is read and changed, unless a key could not be used", "[http][client]") {
  HttpRig rig;
  CHECK(rig.get("/v1/client/metadata").body.text() ==
        R"({"Meta":{"rack":"r1"},"Dynamic":{},"Static":{"rack":"r1"}})");
  CHECK(rig.put("/v1/client/metadata", R"({"Meta":{"a":"b","rack":null}})").body.text() ==
        R"({"Meta":{"a":"b"},"Dynamic":{"a":"b","rack":null},"Static":{"rack":"r1"}})");
  CHECK(rig.put("/v1/client/metadata", R"({"Meta":{"a b":"c"}})").status == 400);
  CHECK(rig.put("/v1/client/metadata", "{}").status == 400);
}

TEST_CASE("the agent reads its configuration again when asked, and tells what is wrong", "[http][agent]") {
  HttpRig rig;
  CHECK(rig.put("/v1/agent/reload").status == 501);
  rig.api.self.reload = [] { return core::ok_status(); };
  CHECK(rig.put("/v1/agent/reload").status == 200);
  rig.api.self.reload = []() -> core::Status { return core::invalid("a.hcl:1: what is this"); };
  CHECK(rig.put("/v1/agent/reload").body.text() == "a.hcl:1: what is this");
}
