/** Answers the questions of one extension from the state of another one. */
import type { ServerId } from "../../base/ensemble.ts"
import { mustAsk } from "../extensions/bootstrap/bootstrap.ts"
import type { Facts } from "../extensions/border.ts"
import { drains } from "../extensions/hand-over/state.ts"
import { participantsBehind } from "../extensions/hand-over/successor.ts"
import * as Links from "../extensions/heartbeats/links.ts"
import * as Reach from "../extensions/heartbeats/reach.ts"
import * as SteppingAside from "../extensions/heartbeats/stepping-aside.ts"
import * as Origins from "../extensions/identity/origins.ts"
import type { Origin } from "../extensions/messages.ts"
import { isKeptFromClients, isUnderRepair } from "../extensions/repair/state.ts"
import type { State } from "./state.ts"

/** A state with the facts about it. `Facts` explains each of them. */
export class View implements Facts {
  state: State

  constructor(state: State) {
    this.state = state
  }

  files(): "intact" | "unproven" | "lost" {
    const { repair } = this.state
    return repair === undefined ? "intact" : isUnderRepair(repair) ? "lost" : "unproven"
  }
  fills(): boolean {
    return isUnderRepair(this.state.repair) && this.state.repair.fills === true
  }
  hasCertainLoss(): boolean {
    return isUnderRepair(this.state.repair) && this.state.repair.loss === "certain"
  }
  mayServe(): boolean {
    return !isKeptFromClients(this.state)
  }

  ensembleId(): number | undefined {
    return this.state.identity?.id
  }
  isOwnEnsemble(id: number | undefined): boolean {
    return Origins.isOwn(this.state, id)
  }
  originOf(server: ServerId): Origin | undefined {
    const { identity, zab } = this.state
    if (server !== zab.settings.self) return Origins.originOfPeer(this.state, server)
    return identity && Origins.originOf(this, identity.isEmpty)
  }
  hasBackup(): boolean {
    return Origins.hasBackup(this)
  }

  mustAskStandalone(): boolean {
    return mustAsk(this.state)
  }

  hasServed(): boolean {
    return this.state.hasServed
  }

  beats(): boolean {
    return this.state.heartbeats !== undefined
  }
  sendsHeartbeats(server: ServerId): boolean {
    return Links.hasAnnounced(this.state, server) === true
  }
  isBroken(server: ServerId): boolean {
    return Links.isBroken(this.state, server)
  }
  reachesQuorum(): boolean {
    return Reach.reachesQuorum(this.state)
  }
  hearsReadyCandidate(): boolean {
    return Reach.hearsReadyCandidate(this.state)
  }
  reportsIntact(server: ServerId): boolean {
    return Links.linkOf(this.state.heartbeats, server).last?.isIntact === true
  }
  reportsHung(server: ServerId): boolean {
    return Links.statusOf(this.state, server)?.availability === "hung"
  }
  awaitsEpoch(server: ServerId): boolean {
    return Reach.awaitsEpoch(this.state, server)
  }

  isStopping(): boolean {
    return this.state.stop !== "none"
  }
  awaitedFollowers(): readonly ServerId[] {
    return drains(this.state) ? participantsBehind(this.state) : []
  }

  abstains(): boolean {
    return this.state.abstainsMs > 0 || SteppingAside.abstains(this.state)
  }

  stalledMs(awaited: ServerId | "commits"): number {
    const { commits, followers } = this.state.stalls
    return (awaited === "commits" ? commits : followers[awaited])?.ms ?? 0
  }
}

/** The argument for the decisions of an extension, outside a step. */
export const viewOf = (state: State): View => new View(state)
