----------------------- MODULE MCReconfigurationReach -----------------------
EXTENDS MCReconfiguration, ReconfigurationReach
=============================================================================
