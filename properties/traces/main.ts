/** The released path of `npm run check:trace`, which scripts start directly. */
await import("../commands/check-trace/main.ts")
