// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of TaskHooks. Requests are calls (core/base/calls.h); each names its response.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/client/task_life.h"
#include "core/model/network/ipv4.h"
#include "core/template/need.h"
#include "core/vault/protocol.h"
#include "core/vault/token.h"

namespace core::client::hooks {

using Env = std::map<std::string, std::string>;

// ---- responses -----------------------------------------------------------------------------------

struct SignedToken {
  std::string jwt, refusal;  // exactly one is set
  WallTime expires = {};     // unset: never
};
struct SourceData {
  tmpl::Value value;        // Value() if the item does not exist
  std::uint64_t index = 0;  // for the next blocking query; 0: the source has no index
};
struct RenderedFiles {
  std::vector<bool> written;  // by template: all data was known, so the file was written
  std::vector<bool> changed;  // its text has changed, or the task has not read it yet
  std::set<tmpl::Need> needs, missing;
  Env env;                     // from all templates with `env`, once nothing is missing
  bool earlier_files = false;  // data is missing, but each file exists from an earlier rendering
};
struct ScriptExit {
  std::int64_t code = 0;
  bool timed_out = false;
};
using Response = std::variant<Unit, std::string, SignedToken, vault::Grant, SourceData, RenderedFiles,
                              ScriptExit, model::AttachmentContents, Env>;

// ---- requests ------------------------------------------------------------------------------------

// Has the servers sign an identity of the task. Response: SignedToken.
struct SignIdentity {
  TaskId task;
  std::string name;
};
// Has the servers create a Vault token with their own. Response: vault::Grant.
struct DeriveVaultToken {
  TaskId task;
};
// Response: std::string, as vault::response_body() returns it.
struct CallVault {
  vault::Request request;
};
// Response: std::string, the task's token; empty if it has no identity for Consul. The driver keeps the token
// until the allocation has ended, also over its own restart.
struct LogInToConsul {
  TaskId task;
};
// Writes a file that only the task's user can read. `path` is relative to the task's directory. Response:
// Unit.
struct WriteToken {
  TaskId task;
  std::string path, token;
};
// Files in the task's control directory, for the next agent. Responses: Unit once durable; std::string.
struct SaveState {
  TaskId task;
  std::string name, text;
};
struct LoadState {
  TaskId task;
  std::string name;
};
// Feeds inputs to the client. Response: Unit, once the client has recorded and carried out what they cause.
struct NotifyClient {
  std::vector<client::Input> inputs;
};
// A blocking query to Consul or the servers, answered when the item is newer than `index`, or after some
// minutes. Response: SourceData.
struct QuerySource {
  tmpl::Need need;
  std::uint64_t index = 0;
  std::optional<TaskId> login = {};  // whose Consul token is sent; unset: the agent's
};
// Renders all templates of the task and writes their files. Response: RenderedFiles.
struct RenderTemplates {
  TaskId task;
  model::AllocPtr alloc;
  tmpl::Known known;
  std::vector<bool> final;  // by template: it has `once` and was written
  // The start of a task that an earlier agent started. Files that are newer count as changed.
  std::optional<WallTime> running_since;
  bool writes = true;  // false: only the variables are wanted
};
// Runs a template's change_script inside the task. Response: ScriptExit.
struct RunScript {
  TaskId task;
  model::ChangeScript script;
};
// Asks for a turn to restart, keeps it, or returns it. Response: Unit; Errc::conflict: not yet.
struct TakeTurn {
  AllocId alloc;
  bool held = false, done = false;
};
// Gets the task's attachments from the servers. Response: model::AttachmentContents.
struct FetchAttachments {
  TaskId task;
};
// Keeps `fetched` on the node, or takes what is kept, and writes the task's files. Response: Env.
struct PlaceAttachments {
  TaskId task;
  model::AllocPtr alloc;
  std::optional<model::AttachmentContents> fetched;
  bool running = false;  // only update what the task has mounted, including large attachments and seeds
};
using Request = std::variant<SignIdentity, DeriveVaultToken, CallVault, WriteToken, SaveState, LoadState,
                             NotifyClient, QuerySource, RenderTemplates, RunScript, TakeTurn, LogInToConsul,
                             FetchAttachments, PlaceAttachments>;

// ---- in ------------------------------------------------------------------------------------------

// A start passes the hooks in stages, because `secret` blocks need the tokens, artifacts need both, and
// templates the artifacts.
enum class Stage { tokens, secrets, templates };
// Answered by PrestartDone.
struct Prestart {
  TaskId task;
  std::uint64_t run = 0;
  model::AllocPtr alloc;
  Stage stage = Stage::tokens;
};
struct PrestartCancelled {
  TaskId task;
};
// Without Consul, the functions `service` and `services` read the cluster's own catalogue.
struct ConsulDetected {
  bool present = false;
};
// The node's own check of Vault's health has begun to fail, or passes again.
struct VaultChecked {
  std::optional<Error> fault;
};
// The subnets of the cluster network whose nodes do not answer this one.
struct PeersSilent {
  std::vector<model::Ipv4Range> subnets;
};
// The node's newest version of an allocation; it may be unchanged.
struct AllocUpdated {
  model::AllocPtr alloc;
};
using Replied = Reply<Response>;
using Input = std::variant<Prestart, PrestartCancelled, TaskTransition, ConsulDetected, VaultChecked,
                           PeersSilent, AllocUpdated, Replied, Woke>;

// ---- out -----------------------------------------------------------------------------------------

struct PrestartFailure {
  std::string event_type;
  Error error;
  bool recoverable = false;
};
// The variables for the task, or why it cannot start.
using Readiness = std::variant<Env, PrestartFailure>;
struct PrestartDone {
  TaskId task;
  Readiness result;
};
struct Output {
  Calls<Request> calls;
  std::vector<client::Input> to_client;
  std::vector<PrestartDone> done;
};

}  // namespace core::client::hooks
