"""Which steps may run together, and how their time is counted."""
import unittest

from qualification import schedule, summary
from qualification.journal import Result
from qualification.step import Selection, Step, Uses


def step(name, uses=Uses.LOOPBACK, minutes=1, after=()):
    return Step(name, [], minutes, after=after, uses=uses)


class ScheduleTests(unittest.TestCase):
    def test_what_can_start_next_to_a_running_step(self):
        def companions(running):
            return [uses for uses in Uses if schedule.next_step([step('b', uses)], [step('a', running)], [])]

        isolated = [Uses.LOOPBACK, Uses.DOWNLOADS]
        self.assertEqual([*isolated, Uses.NETWORK, Uses.BUILD], companions(Uses.LOOPBACK))
        self.assertEqual([*isolated, Uses.NETWORK, Uses.BUILD], companions(Uses.DOWNLOADS))
        self.assertEqual([*isolated, Uses.BUILD], companions(Uses.NETWORK))
        self.assertEqual([*isolated, Uses.NETWORK], companions(Uses.BUILD))
        self.assertEqual([], companions(Uses.MACHINE))

    def test_a_step_that_waits_for_a_build_does_not_delay_others(self):
        build = step('build', Uses.BUILD)
        waiting = [step('a', after=[build]), step('b')]

        self.assertEqual('b', schedule.next_step(waiting, [build], []).name)
        self.assertEqual('a', schedule.next_step(waiting, [], ['build']).name)

    def test_long_steps_start_first_and_those_that_run_alone_last(self):
        steps = [step('alone', Uses.MACHINE, 99), step('short'), step('long', minutes=60), step('download', Uses.NETWORK)]
        self.assertEqual(['download', 'long', 'short', 'alone'], [each.name for each in schedule.longest_first(steps)])

    def test_named_steps_start_in_the_order_of_their_names(self):
        steps = [step('a/1'), step('a/2'), step('a/3'), step('b')]

        self.assertEqual(['a/3', 'b', 'a/1', 'a/2'], [each.name for each in Selection(['a/3', 'b', 'a']).ordered(steps)])
        self.assertEqual(steps, Selection().ordered(steps))

    def test_the_total_time_counts_overlaps_once_and_no_pauses(self):
        spans = [('10:00', 600), ('10:01', 60), ('10:05', 600), ('12:00', 30)]
        results = [Result('a', '', 0, f'2026-01-01T{start}:00Z', seconds, '') for start, seconds in spans]

        self.assertEqual(930, summary.elapsed_seconds(results))
