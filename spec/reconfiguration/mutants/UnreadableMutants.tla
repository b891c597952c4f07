------------------------- MODULE UnreadableMutants --------------------------
EXTENDS Unreadable

\* A server acknowledges a configuration that it cannot read. Replaces MayLog.
LogsAnything(s, h) == TRUE
=============================================================================
