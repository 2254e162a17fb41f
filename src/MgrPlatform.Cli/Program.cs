using System.Runtime.CompilerServices;
using MgrPlatform.Cli;

// mgrp-check takes this assembly as a library, and its compiler would keep all that this entry point reaches.
return RuntimeFeature.IsDynamicCodeSupported ? await CommandLine.RunAsync(ProgramName.AsVerb(args)) : throw new NotSupportedException();
