--------------------------- MODULE RemovalMutants ---------------------------
EXTENDS Removal

\* The deletion names only the path. (ZOOKEEPER-5129.)
RemovesAnyVersion(node) == TRUE
=============================================================================
