/** The campaigns that simulate complete servers. They differ in clients, faults and duration. */
export type CampaignName = "server" | "service" | "soak" | "members"
