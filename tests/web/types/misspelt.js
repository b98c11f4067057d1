// SPDX-License-Identifier: MPL-2.0
// A sample that must fail: the member is TaskGroups.

/** @param {Api.Job} job */
export const groupsOf = (job) => job.TaskGropus;
