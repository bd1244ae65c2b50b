package io.oncefs.ops.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.oncefs.protocol.cluster.FeatureLevel;

/** Checks dependencies against the tables in {@link Layer} and {@link Library}. */
@AnalyzeClasses(packages = Layer.ROOT, importOptions = ProductionClasses.class)
class ArchitectureTest {

  @ArchTest
  static final ArchRule everyClassBelongsToALayer = classes().should(Conditions.belongToALayer());

  @ArchTest
  static final ArchRule layersAreUsedDownwardsOnly =
      classes().should(Conditions.useOnlyTheLayersBelow());

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching(Layer.ROOT + ".(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule thirdPartyLibrariesAreConfined =
      classes().should(Conditions.useLibrariesOnlyWhereAllowed());

  /**
   * The core applies the entries of earlier releases. Everything else runs only above the floor.
   */
  @ArchTest
  static final ArchRule onlyTheMastersCoreKnowsTheLevelsBelowTheFloor =
      noClasses()
          .that()
          .resideOutsideOfPackage(Layer.ROOT + ".master.core..")
          .and()
          .doNotBelongToAnyOf(FeatureLevel.class)
          .should()
          .accessFieldWhere(
              DescribedPredicate.describe(
                  "it is a feature level up to the floor", ArchitectureTest::namesOldLevel));

  /** The floor counts too, because a check for it by its number is always true. */
  private static boolean namesOldLevel(JavaFieldAccess access) {
    return access.getTargetOwner().isEquivalentTo(FeatureLevel.class)
        && access.getName().matches("V\\d+")
        && FeatureLevel.FLOOR.includes(FeatureLevel.valueOf(access.getName()));
  }

  @ArchTest
  static void importsAllModules(JavaClasses classes) {
    for (Layer layer : new Layer[] {Layer.COMMON, Layer.MASTER_LOG, Layer.OPS_CLI}) {
      assertTrue(
          classes.stream().map(JavaClass::getPackageName).anyMatch(layer::contains),
          () -> "no class of " + layer.path() + " was imported: this test would prove nothing");
    }
  }
}
