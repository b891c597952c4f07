------------------------ MODULE MCElectionTruncation ------------------------
EXTENDS MCElection, ElectionTruncation
=============================================================================
