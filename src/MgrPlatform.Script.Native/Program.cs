using System.Collections;
using System.Text;
using MgrPlatform.Script;

// mgrp-js: the process of one JavaScript module, in node's place.
if (args is not [var sdk])
{
    Console.Error.WriteLine("usage: mgrp-js SDK_FOLDER. A manager starts it; 'mgrp ceph module attach NAME' prints the whole line.");
    return 2;
}

var environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
    .ToDictionary(static variable => (string)variable.Key, static variable => (string)variable.Value!);
Stream[] outputs = [Console.OpenStandardOutput(), Console.OpenStandardError()];
_ = IdleCollector.RunAsync();
return await ScriptRun.Start(new ScriptOptions(sdk, environment, (stream, text) => outputs[stream - 1].Write(Encoding.UTF8.GetBytes(text))))
    .ExitCode;
