using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace MgrPlatform.Cli;

/// <summary>Prints a subcommand's help, followed by examples.</summary>
internal sealed class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
{
    private static readonly Dictionary<string, string[]> Examples = new()
    {
        ["mgrp"] =
        [
            "mgrp dev --demo        (a cluster to try the other commands on)",
            "mgrp checkup", "mgrp preview osd out 3", "mgrp rebalance plan --from prod.snapshot", "mgrp ceph module ls",
            "mgrp module new hello --lang python",
        ],
        ["module"] = ["mgrp module new hello --lang python", "mgrp ceph module --help        (to install and manage a cluster's modules)"],
        ["dev"] =
        [
            "mgrp dev --demo",
            "mgrp ceph -s        (in another terminal)",
            "mgrp dev --dir lab --mons 3 --osds 12 --plugin-path ~/my-plugins",
        ],
        ["module new"] = ["mgrp module new hello --lang python", "mgrp module new tape_robot --lang dotnet --dir ~/my-plugins"],
        ["module check"] = ["mgrp module check ~/my-plugins/hello"],
        ["module allow"] = ["mgrp module allow ~/my-plugins/hello"],
        ["module test-cluster"] = ["mgrp module test-cluster hello --osds 24 --pgs 256        (the SDKs' Cluster class runs this)"],
        ["module dev"] = ["mgrp module dev ~/my-plugins/hello", "hello Ada        (type this at its prompt)"],
        ["module apply"] = ["mgrp module apply modules.yaml --dry-run", "mgrp module apply modules.yaml"],
        ["module pack"] = ["mgrp module pack hello", "ceph module install -i hello-0.1.0.mgrp"],
        ["module sign"] =
        [
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem",
            "mgrp module sign hello-0.1.0.mgrp --key key.pem",
        ],
        ["module show"] = ["mgrp module show hello-0.2.0.mgrp", "mgrp module show hello-0.2.0.mgrp --against hello-0.1.0.mgrp"],
        ["module index"] = ["mgrp module index /srv/www/modules"],
        ["run"] =
        [
            "mgrp checkup        (short for 'mgrp run checkup')",
            "mgrp preview osd out 3 --from prod.snapshot",
            "mgrp run fs status",
            "mgrp run --id mgrp --module ./hello hello Ada",
            "mgrp run --module ./hello --option greeting=Hi hello Ada",
            "mgrp run --from report.json osd status",
        ],
        ["guard"] =
        [
            "mgrp guard reboot node-003 --boot-id-command 'ssh node-003 cat /proc/sys/kernel/random/boot_id' -- ssh node-003 reboot",
            "mgrp guard stop osd.3 -- systemctl stop ceph-osd@3",
            "mgrp guard osd out 5 -- mgrp ceph osd out 5 && mgrp guard remove osd.5 --timeout 12h",
        ],
        ["sidecar"] = ["mgrp sidecar --dir ~/sidecar --id mgrp", "mgrp ceph --dir ~/sidecar module install -i hello-0.1.0.mgrp"],
        ["snapshot"] =
        [
            "mgrp snapshot -o prod.snapshot",
            "mgrp snapshot -c /etc/ceph/ceph.conf --id snapshot --anonymize -o report.snapshot",
            "mgrp dev --dir replica --from prod.snapshot",
        ],
        ["mon mkfs"] = ["mgrp mon mkfs --id a --data /var/lib/ceph/mon/ceph-a --mon a=10.0.0.1:3300 --keyring /etc/ceph/keyring"],
        ["mon run"] = ["mgrp mon run --id a --data /var/lib/ceph/mon/ceph-a"],
        ["mon backup"] = ["mgrp mon backup --data /var/lib/ceph/mon/ceph-a -o mon.tar.gz"],
        ["mon import"] = ["mgrp mon import --check -c /etc/ceph/ceph.conf", "mgrp mon import --from ceph-a.old --data ceph-a"],
        ["mon export"] = ["mgrp mon export --data ceph-a.old --to ceph-a"],
        ["mgr run"] = ["mgrp mgr run --id y -c /etc/ceph/ceph.conf"],
        ["completion"] = ["source <(mgrp completion bash)", "mgrp completion zsh > ~/.zfunc/_mgrp", "mgrp completion fish | source"],
    };

    /// <summary>Help must work even if required arguments are missing.</summary>
    public override bool ClearsParseErrors => true;

    public static string[] ExamplesOf(Command command)
    {
        var name = command.Parents.FirstOrDefault() switch
        {
            null => "mgrp",
            RootCommand => command.Name,
            var parent => $"{parent.Name} {command.Name}",
        };
        return Examples.GetValueOrDefault(name, []);
    }

    public override int Invoke(ParseResult parseResult)
    {
        var (command, output) = (parseResult.CommandResult.Command, parseResult.InvocationConfiguration.Output);
        if (command is RootCommand root)
        {
            RootHelp.Write(root, output);
        }
        else
        {
            help.Invoke(parseResult);
        }

        if (command.Name == "run" && command.Parents.First() is RootCommand)
        {
            RootHelp.WriteModuleCommands("Commands", output);
        }

        if (ExamplesOf(command) is { Length: > 0 } examples)
        {
            output.WriteLine("Examples:");
            foreach (var example in examples)
            {
                output.WriteLine($"  {example}");
            }

            output.WriteLine();
        }

        return ExitCode.Success;
    }
}
