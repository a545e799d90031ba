# A shared connection would forward the agent of the action that opened it, and not this action's.
s/'-o ForwardAgent=yes'$/'-o ForwardAgent=yes -o ControlMaster=no -o ControlPath=none'/
