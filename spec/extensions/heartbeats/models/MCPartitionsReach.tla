------------------------- MODULE MCPartitionsReach --------------------------
EXTENDS MCPartitions, PartitionsReach
=============================================================================
