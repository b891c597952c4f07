--------------------------- MODULE BenchElection ---------------------------
\* zoocheck's election, with enough faults for a search of several seconds.
EXTENDS MCElection
=============================================================================
