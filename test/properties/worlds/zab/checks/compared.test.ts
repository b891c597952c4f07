import { expect, it } from "vitest"
import { checksums, moduleChecksum, uncomparedCores } from "../../../../../properties/worlds/zab/checks/compared.ts"

it("the copies of the proofs' rules have been compared with their modules", () => expect(uncomparedCores()).toEqual([]))

it.each(["ZabCore.tla", "RepairCore.tla", "ReconfigurationCore.tla", "core.ts", "recorded-core.ts"])("an edit of %s is a gap", (name) => {
  expect(checksums()).toHaveProperty([name])
  expect(uncomparedCores({ ...checksums(), [name]: "other" })).toEqual([expect.stringContaining(`and ${name} changed`)])
})

it("the checksum of a module ignores comments, but not the alignment of a list", () => {
  const texts = ["A == /\\ B\n     /\\ C\n", "(* One (* two *). *)\nA == /\\ B \\* Three.\n\n     /\\ C\n", "A == /\\ B\n   /\\ C\n"]
  const [plain, commented, moved] = texts.map(moduleChecksum)
  expect([commented === plain, moved === plain]).toEqual([true, false])
})
