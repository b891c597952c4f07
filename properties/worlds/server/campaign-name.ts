/** The campaigns that simulate full servers. They differ in clients, faults and duration. */
export type CampaignName = "server" | "service" | "soak" | "members"
