------------------------ MODULE MCElectionExtensions ------------------------
EXTENDS MCElection, ElectionExtensions
=============================================================================
