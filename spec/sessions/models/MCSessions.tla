----------------------------- MODULE MCSessions -----------------------------
(***************************************************************************)
(* Constants of Sessions that a configuration file cannot express.         *)
(***************************************************************************)
EXTENDS SessionsProperties, SessionsMutants, TLC

\* No action compares servers, clients or nodes. At the start all clients with a session are
\* alike.
OthersSymmetry == Permutations(Server) \cup Permutations(Begun) \cup Permutations(Client \ Begun)
Symmetry       == OthersSymmetry \cup Permutations(Path)
=============================================================================
