----------------------- MODULE MCCompositionContract ------------------------
EXTENDS MCSync, CompositionContract
=============================================================================
