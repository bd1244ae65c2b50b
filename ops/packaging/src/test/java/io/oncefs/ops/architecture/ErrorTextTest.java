package io.oncefs.ops.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the simulator from recognizing an error by its text, because a new wording would silently
 * change what a checker accepts. The simulator may not read such a text at all. A report can still
 * include a whole error by concatenation, which this rule does not see.
 */
@AnalyzeClasses(
    packages = {"io.oncefs.ops.sim", "io.oncefs.ops.explore", "io.oncefs.ops.check"},
    importOptions = ProductionClasses.class)
class ErrorTextTest {
  private static final Pattern TEXT_ACCESSOR =
      Pattern.compile("(?i).*(message|problem|reason|warning|error|refusal)s?");

  private static final Set<String> ERROR_TYPES = Set.of("Failure", "Failed", "Refused", "Skip");

  /** The first three only pass a text on, and the last one uses it as an opaque key. */
  private static final String EXEMPT = ".*\\.(Automaton|Explorer|SimFragments|ReportedProblems)";

  @ArchTest
  static final ArchRule theSimulatorReadsNoErrorText =
      noClasses()
          .that()
          .haveNameNotMatching(EXEMPT)
          .should()
          .accessTargetWhere(describe("it returns an error's text", ErrorTextTest::readsText))
          .because("a checker decides by a type, a code, a detail or a Reason");

  private static boolean readsText(JavaAccess<?> access) {
    if (!(access.getTarget() instanceof CodeUnitAccessTarget method) || !returnsText(method)) {
      return false;
    }
    JavaClass owner = method.getOwner();
    if (owner.getPackageName().startsWith("io.oncefs.ops.sim")) {
      // The simulator's own texts describe anomalies, and the rule covers their methods too.
      return false;
    }
    boolean isError =
        ERROR_TYPES.contains(owner.getSimpleName()) || owner.isAssignableTo(Throwable.class);
    return TEXT_ACCESSOR.matcher(method.getName()).matches()
        || (isError && Set.of("toString", "describe", "action").contains(method.getName()));
  }

  /** Includes collections of strings. */
  private static boolean returnsText(CodeUnitAccessTarget method) {
    return method
        .resolveMember()
        .map(member -> member.getReturnType().getAllInvolvedRawTypes())
        .orElse(Set.of(method.getRawReturnType()))
        .stream()
        .anyMatch(type -> type.isEquivalentTo(String.class));
  }
}
